"""A static Pod's manifest: its command, and which of the node's paths its container can see.

    --data-dir=/var/lib/etcd        a path in the container
    mountPath: /var/lib/etcd        where the container sees a volume
    hostPath.path: /var/lib/new     what the volume is on the node, and so where the data is

Left out: all other fields, of which a change only restarts the Pod.
"""

from dataclasses import dataclass
from functools import lru_cache
from importlib.resources import files
from itertools import pairwise
from typing import Any

from learnetcd.stepping.prompt.shell.file_system import absolute, is_in
from learnetcd.util import yaml_files

NODE = "cp1"
ADDRESS = "10.0.0.10"
FOLDER = "/etc/kubernetes/manifests"
ETCD = "etcd"
APISERVER = "kube-apiserver"
CONTROLLERS = ("kube-controller-manager", "kube-scheduler")
COMPONENTS = (ETCD, APISERVER, *CONTROLLERS)


class ManifestError(Exception):
    """The kubelet cannot use a file."""


@dataclass(frozen=True, slots=True)
class Pod:
    """A Pod with one container."""

    name: str
    command: tuple[str, ...]
    mounts: tuple[tuple[str, str], ...]
    """Each volume's path in the container, and on the node."""
    definition: str
    """All fields, without the file's comments and layout."""
    image: str
    volume_names: tuple[str, ...]
    """In the order of `mounts`."""

    def flag(self, name: str) -> str:
        """The value of a flag, or ""."""
        return self.flags.get(name, "")

    @property
    def flags(self) -> dict[str, str]:
        """The last value of each flag, which follows `=` or is the next word."""
        values = {}
        # The final "--" gives the last word a successor that is not a value.
        for word, following in pairwise([*self.command, "--"]):
            if not word.startswith("-"):
                continue
            name, equals, value = word.lstrip("-").partition("=")
            if not equals:
                value = "true" if following.startswith("-") else following
            values[name] = value
        return values

    def volume_of(self, name: str) -> str:
        """The node's folder for the volume that has a path of the container, or ""."""
        for inside, outside in sorted(self.mounts, reverse=True):  # nested mounts come first
            if is_in(absolute(name, "/"), inside):
                return absolute(outside)
        return ""

    def host_path(self, name: str) -> str:
        """Where a path in the container is on the node, or "" if it is in no volume."""
        path = absolute(name, "/")
        for inside, outside in sorted(self.mounts, reverse=True):  # nested mounts come first
            if is_in(path, inside):
                return absolute(f"{outside}/{path.removeprefix(inside)}")
        return ""


def original(component: str) -> str:
    """The manifest that kubeadm has written."""
    return (files(__package__) / "manifests" / f"{component}.yaml").read_text(encoding="utf-8")


def parse(text: str) -> Pod:
    """Read a manifest, or raise `ManifestError`."""
    result = _pod_or_error(text)
    if isinstance(result, str):
        raise ManifestError(result)
    return result


@lru_cache(maxsize=256)
def _pod_or_error(text: str) -> Pod | str:
    """Return an error as text, so that it is cached too: the kubelet rereads files each second."""
    try:
        document = next(yaml_files.documents(text), None)
        return _to_pod(document or {})
    except ManifestError as error:
        return str(error)
    except yaml_files.YamlError as error:
        return f"couldn't parse as pod({error}), please check config file"
    except KeyError as error:
        return f"invalid pod: Not found: {error}"
    except TypeError, AttributeError, IndexError:
        return "invalid pod: a field has the wrong type"


def _to_pod(document: dict[str, Any]) -> Pod:  # Any: it is YAML
    if (document["apiVersion"], document["kind"]) != ("v1", "Pod"):
        raise ManifestError("invalid pod: expected apiVersion v1 and kind Pod")
    container = document["spec"]["containers"][0]
    volumes = {volume["name"]: volume for volume in document["spec"].get("volumes") or []}
    mounts = []
    volume_names = []
    for mount in container.get("volumeMounts") or []:
        outside = _string(volumes[mount["name"]]["hostPath"]["path"])
        mounts.append((absolute(_string(mount["mountPath"]), "/"), outside))
        volume_names.append(_string(mount["name"]))
    words = container["command"] + (container.get("args") or [])
    return Pod(
        name=_string(document["metadata"]["name"]),
        command=tuple(map(_string, words)),
        mounts=tuple(mounts),
        definition=repr(document),
        image=_string(container["image"]),
        volume_names=tuple(volume_names),
    )


def _string(value: object) -> str:
    if not isinstance(value, str):
        raise ManifestError(f"invalid pod: expected a string, found {value!r}")
    return value
