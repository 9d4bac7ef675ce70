"""The lecture and its notes in a terminal."""
