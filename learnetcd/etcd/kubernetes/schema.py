"""The decoded protobuf fields of Kubernetes objects: the metadata, and a few for each kind.

A schema maps a field number to the field's name in JSON and to its type. All other fields are
skipped, so an object of an unlisted kind still has its metadata.

Source: the `generated.proto` files of k8s.io/api and k8s.io/apimachinery 0.34.
"""

from enum import Enum, auto
from typing import NamedTuple, TypeAlias


class Scalar(Enum):
    """A type that is not decoded field by field."""

    STRING = auto()
    BYTES = auto()
    """Base64 in JSON."""
    BOOL = auto()
    INT = auto()
    OPTIONAL_INT = auto()
    """An integer for which 0 is a value, not the absence of one."""
    TIME = auto()
    JSON = auto()


class ListOf(NamedTuple):
    """A repeated field."""

    item: Type


class MapOf(NamedTuple):
    """A map with string keys, stored as repeated pairs."""

    item: Type


Schema: TypeAlias = dict[int, tuple[str, "Type"]]
Type: TypeAlias = Scalar | ListOf | MapOf | Schema

STRING, BYTES, BOOL, INT, OPTIONAL_INT, TIME, JSON = Scalar

OWNER: Schema = {
    1: ("kind", STRING),
    3: ("name", STRING),
    4: ("uid", STRING),
    5: ("apiVersion", STRING),
    6: ("controller", BOOL),
    7: ("blockOwnerDeletion", BOOL),
}
MANAGED_FIELDS: Schema = {
    1: ("manager", STRING),
    2: ("operation", STRING),
    3: ("apiVersion", STRING),
    4: ("time", TIME),
    6: ("fieldsType", STRING),
    7: ("fieldsV1", JSON),
    8: ("subresource", STRING),
}
METADATA: Schema = {
    1: ("name", STRING),
    2: ("generateName", STRING),
    3: ("namespace", STRING),
    5: ("uid", STRING),
    6: ("resourceVersion", STRING),  # always empty in etcd: it is the key's mod revision
    7: ("generation", INT),
    8: ("creationTimestamp", TIME),
    9: ("deletionTimestamp", TIME),
    10: ("deletionGracePeriodSeconds", OPTIONAL_INT),
    11: ("labels", MapOf(STRING)),
    12: ("annotations", MapOf(STRING)),
    13: ("ownerReferences", ListOf(OWNER)),
    14: ("finalizers", ListOf(STRING)),
    17: ("managedFields", ListOf(MANAGED_FIELDS)),
}
VARIABLE: Schema = {1: ("name", STRING), 2: ("value", STRING)}
CONTAINER: Schema = {1: ("name", STRING), 2: ("image", STRING), 7: ("env", ListOf(VARIABLE))}
POD_SPEC: Schema = {
    2: ("containers", ListOf(CONTAINER)),
    10: ("nodeName", STRING),
}
REPLICATED_SPEC: Schema = {
    1: ("replicas", OPTIONAL_INT),
    2: ("selector", {1: ("matchLabels", MapOf(STRING))}),
    3: ("template", {1: ("metadata", METADATA), 2: ("spec", POD_SPEC)}),
}
DEPLOYMENT_STATUS: Schema = {
    1: ("observedGeneration", INT),
    2: ("replicas", INT),
    3: ("updatedReplicas", INT),
    4: ("availableReplicas", INT),
    5: ("unavailableReplicas", INT),
    7: ("readyReplicas", INT),
}
REPLICA_SET_STATUS: Schema = {
    1: ("replicas", INT),
    3: ("observedGeneration", INT),
    4: ("readyReplicas", INT),
    5: ("availableReplicas", INT),
}
LEASE_SPEC: Schema = {
    1: ("holderIdentity", STRING),
    2: ("leaseDurationSeconds", OPTIONAL_INT),
    3: ("acquireTime", TIME),
    4: ("renewTime", TIME),
    5: ("leaseTransitions", OPTIONAL_INT),
}
SERVICE_SPEC: Schema = {
    1: ("ports", ListOf({1: ("name", STRING), 2: ("protocol", STRING), 3: ("port", INT)})),
    2: ("selector", MapOf(STRING)),
    3: ("clusterIP", STRING),
    4: ("type", STRING),
}
PHASE: Schema = {1: ("phase", STRING)}

SCHEMAS: dict[tuple[str, str], Schema] = {
    ("v1", "ConfigMap"): {2: ("data", MapOf(STRING)), 3: ("binaryData", MapOf(BYTES))},
    ("v1", "Event"): {
        2: ("involvedObject", {1: ("kind", STRING), 2: ("namespace", STRING), 3: ("name", STRING)}),
        3: ("reason", STRING),
        4: ("message", STRING),
        8: ("count", INT),
        9: ("type", STRING),
    },
    ("v1", "Namespace"): {3: ("status", PHASE)},
    ("v1", "Node"): {2: ("spec", {1: ("podCIDR", STRING), 4: ("unschedulable", BOOL)})},
    ("v1", "Pod"): {2: ("spec", POD_SPEC), 3: ("status", PHASE)},
    ("v1", "Secret"): {2: ("data", MapOf(BYTES)), 3: ("type", STRING)},
    ("v1", "Service"): {2: ("spec", SERVICE_SPEC)},
    ("apps/v1", "Deployment"): {2: ("spec", REPLICATED_SPEC), 3: ("status", DEPLOYMENT_STATUS)},
    ("apps/v1", "ReplicaSet"): {2: ("spec", REPLICATED_SPEC), 3: ("status", REPLICA_SET_STATUS)},
    ("apps/v1", "StatefulSet"): {2: ("spec", REPLICATED_SPEC)},
    ("coordination.k8s.io/v1", "Lease"): {2: ("spec", LEASE_SPEC)},
}
"""The fields after the metadata, by API version and kind."""


def schema_of(api_version: str, kind: str) -> Schema:
    """Return the schema of a whole object."""
    return {1: ("metadata", METADATA), **SCHEMAS.get((api_version, kind), {})}
