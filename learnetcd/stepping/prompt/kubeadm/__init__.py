"""A control plane node that kubeadm has set up, with etcd as a static Pod.

Like the rest of the shell, the node is computed from the typed lines. It exists in a run whose
scene has the command `kubeadm init`. `manifests/` has what kubeadm 1.34 writes: etcd's file whole,
and of the others the command and the volumes that matter here.

Modules, in reading order: `manifest`, `pki`, `etcd_flags`, `pod_checks`, `kubelet`,
`control_plane`, `layers`, `clients`, `node_kubectl`, `node_tools`, `certificate_tools`, `sed`,
`editing`, `node`.
"""
