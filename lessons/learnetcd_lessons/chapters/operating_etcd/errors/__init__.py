"""The reference page of etcd's error messages."""
