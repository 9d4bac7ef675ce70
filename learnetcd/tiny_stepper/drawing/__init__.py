"""Pictures of the tiny edition. The course and the Raft lab also draw them without a run.

Each folder imports only those above it:

    excerpts/   abridges a call and adds notes, also for the full edition
    frames/     members, messages and a v3 store
"""
