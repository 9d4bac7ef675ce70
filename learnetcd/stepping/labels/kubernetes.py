"""Objects in the few characters that fit on a tile or a card. Any bytes are accepted."""

from functools import lru_cache
from typing import NamedTuple

from learnetcd.etcd.kubernetes.keys import parse_key
from learnetcd.etcd.kubernetes.objects import flatten, to_readable
from learnetcd.etcd.kubernetes.values import Encrypted, decode
from learnetcd.view_model.facts.boards import TILE_LENGTH
from learnetcd.view_model.labels import Label, key_label, value_label


class Summary(NamedTuple):
    """The fields of an object that the picture uses."""

    text: str
    """For a tile: `2 × v1`, `1 of 2`."""
    replicas: int = 0
    owner: str = ""
    shows_image: bool = False
    """Whether the text is the replicas and the image."""


@lru_cache(maxsize=512)
def summarize(value: bytes) -> Summary:
    """Decode a stored value."""
    obj = decode(value)
    if isinstance(obj, Encrypted):
        return Summary("encrypted")
    if not isinstance(obj, dict):
        return Summary(f"{len(value)} B")
    fields = dict(flatten(to_readable(obj)))
    wanted = fields.get("spec.replicas", "0")
    image = next((text for path, text in fields.items() if path.endswith("[0].image")), "")
    _, _, image = image.rpartition("/")  # without its registry
    shows_image = False
    match obj["kind"]:
        case "ReplicaSet":
            text = f"{fields.get('status.replicas', '0')} of {wanted}"
        case "Deployment" | "StatefulSet" if image:
            text = f"{wanted} × {image}"
            shows_image = True
        case "Deployment" | "StatefulSet":
            text = "1 Pod" if wanted == "1" else f"{wanted} Pods"
        case "Lease":
            text = fields.get("spec.holderIdentity", "")
        case _:
            data = (text for path, text in fields.items() if path.startswith("data."))
            text = image or next(data, "")
    # The value is untrusted, so this field may be any text, or an absurdly long number.
    replicas = int(wanted) if wanted.isdecimal() and len(wanted) < TILE_LENGTH else 0
    owner = fields.get("metadata.ownerReferences[0].name", "")
    encoded = text.encode(errors="backslashreplace")  # JSON can spell a lone surrogate
    return Summary(text and value_label(encoded), replicas, owner, shows_image)


def short_name(key: bytes) -> str:
    """An object's name without its kind, such as `web`; "" if the key is not an object's."""
    name = parse_key(key)
    if name is None:
        return ""
    return name.name and key_label(name.name)


def label(key: bytes) -> str:
    """An object's kind and name, such as `Deployment web`."""
    name = parse_key(key)
    if name is None:
        return ""
    return Label(value_label(name.kind), " ", short_name(key))


def count(number: int, kind: str) -> str:
    """Count the objects of a kind in words: `no Pods`, `1 Pod`, `2 Pods`."""
    if number == 0:
        return f"no {kind}s"
    if number == 1:
        return f"1 {kind}"
    return f"{number} {kind}s"
