"""The events that a simulated `Cluster` never reports."""

NOT_SIMULATED = {"HttpRequestReceived"}
