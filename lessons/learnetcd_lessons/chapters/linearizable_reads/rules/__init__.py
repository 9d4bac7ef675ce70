"""The reference page that has Raft's state, messages and rules."""
