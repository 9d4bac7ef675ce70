"""The keys of Kubernetes objects.

    /registry/configmaps/default/hello           ConfigMap default/hello
    /registry/minions/n1                         Node n1
    /registry/services/specs/default/web         Service default/web
    /registry/example.test/teapots/default/pot   teapots default/pot

A key contains the resource's plural name, not its kind. A custom resource's kind is known only from
its value, so the plural takes its place here.

Source: kubernetes pkg/kubeapiserver/default_storage_factory_builder.go.
"""

from typing import NamedTuple

PREFIX = b"/registry/"

REGULAR_KINDS = """
APIService ClusterRole ClusterRoleBinding ConfigMap ControllerRevision CronJob
CustomResourceDefinition DaemonSet Deployment EndpointSlice Event FlowSchema
HorizontalPodAutoscaler Job Lease LimitRange Namespace PersistentVolume PersistentVolumeClaim Pod
PodDisruptionBudget PodTemplate PriorityLevelConfiguration ReplicaSet ResourceQuota Role RoleBinding
Secret ServiceAccount ServiceCIDR StatefulSet
"""
"""Kinds whose resource is the kind in lower case with an `s`."""

RESOURCES = {kind: f"{kind.lower()}s" for kind in REGULAR_KINDS.split()} | {
    "Endpoints": "services/endpoints",
    "Ingress": "ingress",
    "IPAddress": "ipaddresses",
    "NetworkPolicy": "networkpolicies",
    "Node": "minions",
    "PriorityClass": "priorityclasses",
    "RangeAllocation": "ranges",
    "ReplicationController": "controllers",
    "Service": "services/specs",
    "StorageClass": "storageclasses",
}
KINDS = {resource: kind for kind, resource in RESOURCES.items()}


class ObjectName(NamedTuple):
    """What identifies an object."""

    kind: str
    namespace: str
    """Empty for a cluster-wide object, such as a Node."""
    name: str

    def __str__(self) -> str:
        """`ConfigMap default/hello`, `Node n1`."""
        path = "/".join(part for part in (self.namespace, self.name) if part)
        return f"{self.kind} {path}".rstrip()


def parse_key(key: bytes) -> ObjectName | None:
    """Return the object that a key names, or None for any other key."""
    if not key.startswith(PREFIX):
        return None
    parts = key.removeprefix(PREFIX).decode("utf-8", "backslashreplace").split("/")
    if "." in parts[0]:  # an API group
        del parts[0]
    elif parts[0] == "services":  # these resources have two parts, as in `services/specs`
        parts[:2] = ["/".join(parts[:2])]
    if len(parts) not in (2, 3) or not all(parts):
        return None
    resource = parts[0]
    namespace = parts[1] if len(parts) == 3 else ""
    return ObjectName(KINDS.get(resource, resource), namespace, name=parts[-1])


def key_of(kind: str, namespace: str = "", name: str = "") -> bytes:
    """Return the key of an object of a built-in kind. Without a name, return the list's prefix.

    >>> key_of("Pod", "default", "web"), key_of("Pod")
    (b'/registry/pods/default/web', b'/registry/pods/')
    """
    path = f"{namespace}/{name}" if namespace else name
    return PREFIX + f"{RESOURCES[kind]}/{path}".encode()
