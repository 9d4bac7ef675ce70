"""The output of `--decode`: Kubernetes objects, one field to a line.

$ learnetcd etcdctl get /registry/secrets --prefix --decode
/registry/secrets/default/db
Secret default/db, resourceVersion 76, written by kubectl-create, not encrypted
  metadata.name: db
  data.password: open-sesame
"""

from collections.abc import Iterator

from learnetcd.etcd.kubernetes import objects
from learnetcd.etcd.kubernetes.values import Encrypted, decode
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.util.text import printable


def format_decoded(pair: KeyValue, *, with_key: bool) -> Iterator[str]:
    """Format a key and its Kubernetes object. Any other value just has control codes escaped."""
    if with_key:
        yield escaped(pair.key)
    decoded = decode(pair.value)
    if decoded is None:
        yield escaped(pair.value)
        return
    heading = [
        objects.format_object_name(pair.key, pair.value),
        f"resourceVersion {pair.mod_revision}",
    ]
    if isinstance(decoded, Encrypted):
        heading.append(str(decoded))
        yield ", ".join(part for part in heading if part)
        return
    if writer := objects.writer_name(pair.value):
        heading.append(f"written by {writer}")
    if objects.is_secret(decoded):
        heading.append("not encrypted")
    yield ", ".join(heading)
    for path, text in objects.flatten(objects.to_readable(decoded)):
        yield printable(f"  {path}: {text}")


def escaped(data: bytes) -> str:
    """Format bytes as one printable line."""
    return printable(data.decode("utf-8", "backslashreplace"))
