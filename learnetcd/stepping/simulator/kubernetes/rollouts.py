"""What a Deployment has rolled out: its ReplicaSet, its Pods, and the image that it had before.

With the setup line `worker on`, every rollout completes at once. Its objects are derived from the
Deployment instead of being stored, because a rollout of ten Pods would take dozens of revisions
and push the reader's own write out of the picture.
"""

from dataclasses import replace
from zlib import crc32

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import V3MemberResponse
from learnetcd.etcd.wire.rpcpb.kv import RequestOp, TxnRequest, TxnResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.kubernetes.apiserver import name_suffix
from learnetcd.stepping.simulator.kubernetes.objects import ApiObject, decode, key_of
from learnetcd.stepping.simulator.world import World

WORKER = "worker1"
"""The node that runs the Pods."""


def derive_objects(deployment: ApiObject, kind: str) -> list[ApiObject]:
    """Return the objects of a kind that a Deployment owns once its rollout is complete."""
    template_hash = name_suffix(crc32(deployment.image.encode()))
    name = f"{deployment.name}-{template_hash}"
    owned = replace(deployment, kind=kind, name=name, owner=deployment.name)
    if kind == "ReplicaSet":
        return [replace(owned, status_replicas=deployment.replicas)]
    if kind == "Pod":
        suffixes = map(name_suffix, range(1, deployment.replicas + 1))
        return [replace(owned, name=f"{name}-{suffix}") for suffix in suffixes]
    return []


def previous_image(world: World, deployment: ApiObject) -> str:
    """Return the image that a Deployment had before its current one, or "".

    Kubernetes keeps it in an old ReplicaSet, which survives compaction. So this searches the
    run's requests, and not the store's history.
    """
    key = key_of(deployment.kind, deployment.name)
    for record in reversed(list(world.clients.values())):
        for operation in _successful_operations(record):
            put = operation.request_put
            deletion = operation.request_delete_range
            if deletion and deletion.key == key:
                return ""  # the earlier writes belong to another Deployment of this name
            if put and put.key == key:
                image = decode(KeyValue(key, value=put.value)).image
                if image != deployment.image:
                    return image
    return ""


def _successful_operations(record: ClientRecord) -> tuple[RequestOp, ...]:
    match record.request, record.answer:
        case V3Request(TxnRequest() as txn), V3MemberResponse(response=TxnResponse(succeeded=True)):
            return txn.success
    return ()
