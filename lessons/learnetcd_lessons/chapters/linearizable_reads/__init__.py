"""Chapter 9: linearizable reads."""
