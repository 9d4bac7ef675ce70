"""The first tutorial: a server and a store."""
