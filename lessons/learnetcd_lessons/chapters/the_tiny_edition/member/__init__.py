"""The third tutorial: a member, with its snapshots."""
