"""Chapter 13: deploying a cluster."""
