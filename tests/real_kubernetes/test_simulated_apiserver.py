"""Chapter 20's apiserver sends etcd the requests that the real one sends, and fails as it does."""

import json
import re
import shlex
from dataclasses import replace

from learnetcd.etcd.kubernetes.writes import parse_write
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, TxnRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.stepping.simulator.kubernetes.errors import ApiError
from learnetcd.stepping.simulator.kubernetes.objects import ApiObject, key_of
from learnetcd_lessons.checks.kubernetes import start_apiserver
from tests.real_kubernetes.programs import requests_of
from tests.support.paths import ROOT
from tests.support.waiting import TIMEOUT_S, wait_until

LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases"
"""No controller touches these, so every request for them comes from the test."""


def lease(name, holder, version=""):
    metadata = {"name": name, "resourceVersion": str(version)}
    return {
        "apiVersion": "coordination.k8s.io/v1",
        "kind": "Lease",
        "metadata": metadata,
        "spec": {"holderIdentity": holder},
    }


def shapes(requests, names):
    """The requests for Leases, without their values, and with revisions replaced by names."""
    found = []
    for request in requests:
        match request:
            case TxnRequest(compare=[compare], success=[operation]):
                if put := operation.request_put:
                    operation = replace(operation, request_put=replace(put, value=b""))
                key = compare.key
                compare = replace(compare, mod_revision=names.get(compare.mod_revision, 0))
                shape = replace(request, compare=(compare,), success=(operation,))
            case RangeRequest(key=key):
                shape = replace(request, revision=bool(request.revision))
            case WatchCreateRequest(key=key):
                shape = replace(request, start_revision=names.get(request.start_revision - 1))
            case _:
                continue
        # The real one may read an object again for validation or admission.
        if key.startswith(key_of("Lease")) and [shape] != found[-1:]:
            found.append(shape)
    return found


def test_each_verb_makes_the_same_requests_and_has_the_same_outcome(kubernetes, kubectl):
    api = start_apiserver()
    real_names, our_names, differences = {}, {}, []

    def compare(args, ours, stdin=None, error=""):
        clients, before = api.etcd.world.clients, len(requests_of(kubernetes))
        our_before, our_error = len(clients), ""
        result = kubectl.attempt(*args, stdin=stdin)
        try:
            ours()
        except ApiError as raised:
            our_error = type(raised).__name__
        real_error = "".join(re.findall(r"Error from server \((\w+)\)", result.stderr))
        assert (real_error, our_error, bool(result.returncode)) == (error, error, bool(error))
        sent = [record.request.message for record in clients.values()][our_before:]
        expected = shapes(requests_of(kubernetes)[before:], real_names)
        assert expected, args
        if (found := shapes(sent, our_names)) != expected:
            differences.append(f"{args}\n  real: {expected}\n  ours: {found}")

    def versions(name):
        """The current resourceVersion of Lease a in both stores, from now on known by a name."""
        real = int(kubectl.json("get", "lease", "a")["metadata"]["resourceVersion"])
        ours = api.get("Lease", "a").resource_version
        real_names[real] = our_names[ours] = name
        return real, ours

    a, path = ApiObject("Lease", "a", owner="x"), f"{LEASES}/a"
    create, put = ("create", "--raw", LEASES, "-f", "-"), ("replace", "--raw", path, "-f", "-")
    compare(("get", "--raw", path), lambda: api.get("Lease", "a"), error="NotFound")
    compare(create, lambda: api.create(a), lease("a", "x"))
    compare(create, lambda: api.create(a), lease("a", "x"), error="AlreadyExists")
    compare(("get", "--raw", path), lambda: api.get("Lease", "a"))

    real, ours = versions("created")
    changed = replace(a, owner="y", resource_version=ours)
    compare(put, lambda: api.update(changed), lease("a", "y", real))
    compare(put, lambda: api.update(changed), lease("a", "y", real), error="Conflict")

    versions("updated")
    patch = ("patch", "lease", "a", "--type=merge", "-p", '{"spec":{"holderIdentity":"z"}}')
    compare(patch, lambda: api.patch("Lease", "a", owner="z"))
    compare(patch, lambda: api.patch("Lease", "a", owner="z"))  # equal bytes are not written
    versions("patched")

    compare(create, lambda: api.create(replace(a, name="b")), lease("b", "x"))
    compare(("get", "leases", "--chunk-size=1"), lambda: api.list("Lease", page_size=1))
    compare(("delete", "--raw", path), lambda: api.delete("Lease", "a"))
    assert not differences, "\n".join(differences)

    watch = f"{LEASES}?watch=1&timeoutSeconds={TIMEOUT_S}&resourceVersion={real}"
    with kubectl.started("get", "--raw", watch) as process:
        types = [json.loads(process.stdout.readline())["type"] for _ in range(4)]
    assert [event.type for event in api.watch("Lease", ours)] == types
    sent = [record.request.message for record in api.etcd.world.clients.values()]
    assert shapes(sent, our_names)[-1] == shapes(requests_of(kubernetes), real_names)[-1]


def test_the_manuals_command_creates_the_same_chain_of_objects(kubernetes, kubectl):
    manual = (ROOT / "docs" / "kubernetes.md").read_text("utf-8")
    (command,) = re.findall(r"/kubectl (create deployment .+)$", manual, re.M)
    before = len(requests_of(kubernetes))
    kubectl(*shlex.split(command))
    wait_until(lambda: len(kubectl.json("get", "pods", "-l", "app=web")["items"]) == 2)
    requests = [
        request for request in requests_of(kubernetes)[before:] if isinstance(request, TxnRequest)
    ]
    writes = [write for write in map(parse_write, requests) if write and write.verb == "create"]
    names = dict.fromkeys(write.name for write in writes)  # a controller may repeat a create
    kinds = [name.split()[0] for name in names if " default/web" in name]
    assert [kind for kind in kinds if kind != "Event"] == ["Deployment", "ReplicaSet", "Pod", "Pod"]
