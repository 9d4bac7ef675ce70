"""The finale of the main path: Kubernetes on the student's etcd."""
