"""The second tutorial: a write-ahead log."""
