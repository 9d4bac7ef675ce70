"""The last tutorial: a fault test of the student's etcd."""
