"""Chapter 17: testing a Raft member."""
