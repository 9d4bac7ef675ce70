"""The appendix on the parts of the full edition."""
