"""Chapter 10: keys, revisions and transactions."""
