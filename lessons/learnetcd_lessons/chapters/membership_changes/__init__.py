"""Chapter 14: membership changes."""
