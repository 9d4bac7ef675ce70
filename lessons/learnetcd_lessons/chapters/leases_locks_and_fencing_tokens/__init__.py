"""Chapter 15: leases, locks and fencing tokens."""
