"""Chapter 16: partial failures."""
