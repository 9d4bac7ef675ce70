"""Kubernetes objects, reduced to the few fields that the simulated controllers use.

    ApiObject("Deployment", "web", replicas=2, image="v1")
    ApiObject("Pod", "web-", image="v1", owner="web")       the apiserver completes the name

They are stored in Kubernetes' own encoding, so every view decodes them like real ones.

Left out: namespaces (everything is in `default`), labels, UIDs and finalizers.
"""

from dataclasses import dataclass

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.kubernetes import keys, values
from learnetcd.etcd.store_v2 import timestamp
from learnetcd.etcd.wire.rpcpb.values import KeyValue

NAMESPACE = "default"
API_VERSIONS = {
    "Deployment": "apps/v1",
    "ReplicaSet": "apps/v1",
    "Pod": "v1",
    "Lease": "coordination.k8s.io/v1",
}
OWNER_KINDS = {"ReplicaSet": "Deployment", "Pod": "ReplicaSet"}


@dataclass(slots=True)
class ApiObject:
    """A Deployment, ReplicaSet, Pod or Lease. Changing it changes only this copy."""

    kind: str
    name: str
    replicas: int = 0
    """`spec.replicas`: how many Pods there should be."""
    image: str = ""
    """The container image of a Pod, or of a Deployment's or ReplicaSet's Pods."""
    owner: str = ""
    """The name of a Pod's ReplicaSet, a ReplicaSet's Deployment, or a Lease's holder."""
    status_replicas: int = 0
    """`status.replicas`: how many Pods the controller last reported."""
    renewed_ms: int = 0
    """For a Lease: the wall-clock time of its last renewal."""
    resource_version: int = 0
    """The mod revision of the key. It is not part of the stored value."""


def key_of(kind: str, name: str = "") -> bytes:
    """Return an object's key, or the prefix of all objects of a kind."""
    if kind not in API_VERSIONS:
        raise unknown_name_error("kind", kind, API_VERSIONS)
    return keys.key_of(kind, NAMESPACE, name)


def encode(item: ApiObject) -> bytes:
    """Return the value that is stored in etcd."""
    metadata: values.Object = {"name": item.name, "namespace": NAMESPACE}
    if item.owner and item.kind in OWNER_KINDS:
        metadata["ownerReferences"] = [{"kind": OWNER_KINDS[item.kind], "name": item.owner}]
    body: values.Object = {"apiVersion": API_VERSIONS[item.kind], "kind": item.kind}
    pod_spec = {"containers": [{"image": item.image}]} if item.image else {}
    if item.kind == "Pod":
        body["spec"] = pod_spec
    elif item.kind == "Lease":
        renewed = timestamp.format_ns(item.renewed_ms * 10**6)
        body["spec"] = {"holderIdentity": item.owner, "renewTime": renewed}
    else:
        body["spec"] = {"replicas": item.replicas, "template": {"spec": pod_spec}}
        body["status"] = {"replicas": item.status_replicas}
    return values.encode(body | {"metadata": metadata})


def decode(kv: KeyValue) -> ApiObject:
    """Return the object in a key-value pair."""
    body = values.decode(kv.value)
    if not isinstance(body, dict) or not kv.value.startswith(values.MAGIC):
        raise UserError(f"The value of {kv.key.decode(errors='replace')} is not an object.")
    metadata = body["metadata"]
    spec = body.get("spec", {})
    pod_spec = spec.get("template", {}).get("spec", spec)  # a Pod itself has no template
    first_container = pod_spec.get("containers", [{}])[0]
    first_owner = metadata.get("ownerReferences", [{}])[0]
    owner = first_owner.get("name", "")
    renewed_ns = timestamp.parse_ns(spec["renewTime"]) if "renewTime" in spec else 0
    return ApiObject(
        body["kind"],
        metadata.get("name", ""),
        replicas=spec.get("replicas", 0),
        image=first_container.get("image", ""),
        owner=spec.get("holderIdentity", owner),  # only a Lease has a holder
        status_replicas=body.get("status", {}).get("replicas", 0),
        renewed_ms=renewed_ns // 10**6,
        resource_version=kv.mod_revision,
    )
