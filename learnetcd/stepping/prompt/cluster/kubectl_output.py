"""The names of Kubernetes resources, and the output of `kubectl get`.

Simulated objects have no creation time, and most runs have no node for their Pods. The tables say
so as the real ones would, with `<unknown>` and `Pending`.

Source: kubernetes pkg/printers/internalversion/printers.go.
"""

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby

from learnetcd.etcd.etcdctl.flags import Value
from learnetcd.etcd.kubernetes import values
from learnetcd.stepping.simulator.kubernetes.objects import (
    API_VERSIONS,
    NAMESPACE,
    ApiObject,
    encode,
)

FORMATS = ("", "wide", "name", "yaml", "json")
PLAIN_SCALAR = r"(?i)(?!(?:y|n|yes|no|on|off|true|false|null)$)[a-z][\w./:@-]*(?<!:)"
"""The strings that YAML needs no quotes for: words that are no keyword and do not end in `:`."""


def _with_group(name: str, kind: str) -> str:
    group = API_VERSIONS[kind].rpartition("/")[0]
    return f"{name}.{group}" if group else name


def resource(kind: str) -> str:
    """The plural name of a kind, with its API group: `pods`, `deployments.apps`."""
    return _with_group(f"{kind.lower()}s", kind)


def title(item: ApiObject) -> str:
    """An object's type and name, as kubectl prints them: `pod/a`, `deployment.apps/web`."""
    return f"{_with_group(item.kind.lower(), item.kind)}/{item.name}"


KINDS = {"po": "Pod", "deploy": "Deployment", "rs": "ReplicaSet"} | {
    spelling: kind
    for kind in API_VERSIONS
    for name in (kind.lower(), f"{kind.lower()}s")
    for spelling in (name, _with_group(name, kind))
}
"""The kind for each way to write it."""


def container_name(item: ApiObject, created: Mapping[str, str]) -> str:
    """The name of an object's only container, which its stored value omits."""
    if item.kind == "Pod" and not item.owner:
        return item.name
    deployment = item.owner or item.name
    return created.get(deployment, deployment)


def format_objects(
    items: Sequence[ApiObject],
    targets: Sequence[tuple[str, str]],
    flags: Mapping[str, Value],
    pods: Sequence[ApiObject],
    container_names: Mapping[str, str],
    node: str = "",
) -> str:
    """Format what was found for some kinds and names. `pods` are all that exist."""
    output = flags.get("output", "")
    if output == "name":
        return "".join(f"{title(item)}\n" for item in items)
    if output in ("yaml", "json"):
        document = _document(items, targets, container_names)
        if output == "json":
            return json.dumps(document, indent=4, sort_keys=True) + "\n"
        return "".join(f"{line}\n" for line in _yaml_lines(document))
    has_several_kinds = len({kind for kind, _ in targets}) > 1

    def cells(item: ApiObject) -> dict[str, str]:
        row: dict[str, object] = {}
        if flags.get("all-namespaces"):
            row["NAMESPACE"] = NAMESPACE
        row["NAME"] = title(item) if has_several_kinds else item.name
        row |= _columns(item, pods, is_running=bool(node))
        row["AGE"] = "<unknown>"
        if output == "wide":
            row |= _wide_columns(item, node)
        return {column: str(value) for column, value in row.items()}

    tables = []
    for _, group in groupby(items, lambda item: item.kind):
        records = [cells(item) for item in group]
        rows = [list(record.values()) for record in records]
        if not flags.get("no-headers"):
            rows.insert(0, list(records[0].keys()))
        tables.append(table(rows))
    return "\n".join(tables)


def _columns(item: ApiObject, pods: Sequence[ApiObject], *, is_running: bool) -> dict[str, object]:
    match item.kind:
        case "Pod" if is_running:
            return {"READY": "1/1", "STATUS": "Running", "RESTARTS": 0}
        case "Pod":
            return {"READY": "0/1", "STATUS": "Pending", "RESTARTS": 0}
        case "Deployment":
            updated = sum(pod.owner == item.name and pod.image == item.image for pod in pods)
            ready = updated if is_running else 0
            return {"READY": f"{ready}/{item.replicas}", "UP-TO-DATE": updated, "AVAILABLE": ready}
        case "ReplicaSet":
            ready = item.status_replicas if is_running else 0
            return {"DESIRED": item.replicas, "CURRENT": item.status_replicas, "READY": ready}
    return {"HOLDER": item.owner}


def _wide_columns(item: ApiObject, node: str) -> dict[str, object]:
    if item.kind == "Pod":
        return {"IP": "<none>", "NODE": node or "<none>"}
    if item.kind == "Lease":
        return {}
    return {"IMAGES": item.image or "<none>"}


def table(rows: Sequence[Sequence[str]]) -> str:
    """Align the columns of some rows, as the tools of Kubernetes do."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return "".join(
        "   ".join(map(str.ljust, row, widths, strict=False)).rstrip() + "\n" for row in rows
    )


def _document(
    items: Sequence[ApiObject],
    targets: Sequence[tuple[str, str]],
    container_names: Mapping[str, str],
) -> values.Object:
    """The one object that was asked for by name, or else a list."""
    bodies = [_body(item, container_name(item, container_names)) for item in items]
    _, name = targets[0]
    if len(targets) == 1 and name:
        return bodies[0]
    return {
        "apiVersion": "v1",
        "items": bodies,
        "kind": "List",
        "metadata": {"resourceVersion": ""},
    }


def _body(item: ApiObject, container: str) -> values.Object:
    body = values.decode(encode(item))
    assert isinstance(body, dict), "it has just been encoded"
    body["metadata"]["resourceVersion"] = str(item.resource_version)
    if item.kind != "Lease":
        spec = body.setdefault("spec", {})
        if item.kind != "Pod":
            spec = spec.setdefault("template", {}).setdefault("spec", {})
        spec.setdefault("containers", [{}])[0]["name"] = container
    return body


def _yaml_lines(body: values.Object) -> Iterator[str]:
    """Format an object with kubectl's double quotes, where PyYAML would write single ones."""
    for name, value in sorted(body.items()):
        if value and isinstance(value, dict):
            yield f"{name}:"
            yield from (f"  {line}" for line in _yaml_lines(value))
        elif value and isinstance(value, list):
            yield f"{name}:"
            for item in value:
                for number, line in enumerate(_yaml_lines(item)):
                    marker = "-" if number == 0 else " "
                    yield f"{marker} {line}"
        elif isinstance(value, str) and re.fullmatch(PLAIN_SCALAR, value):
            yield f"{name}: {value}"
        else:
            yield f"{name}: {json.dumps(value)}"
