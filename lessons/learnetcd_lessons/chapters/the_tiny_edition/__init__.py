"""Chapter 18: the tiny edition, read from the store to the socket, and extended."""
