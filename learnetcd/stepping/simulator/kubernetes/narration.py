"""Notes that describe a run from the control plane's side, which etcd's own trace cannot see.

kubectl asks to patch Deployment web replicas=10.
The apiserver responds 409 Conflict: Deployment web has been modified.
The watch cache has Pods a, b, but etcd has Pod a.

The note that starts a call, and the one that ends it, also carry its details in fields of `Note`.
"""

from learnetcd.stepping.simulator.decisions import Note
from learnetcd.stepping.simulator.kubernetes.apiserver import ApiServer
from learnetcd.stepping.simulator.kubernetes.errors import ApiError
from learnetcd.stepping.simulator.kubernetes.objects import ApiObject
from learnetcd.stepping.simulator.kubernetes.watch_cache import (
    WATCH_CACHE,
    stored_objects,
    watch_cache,
)
from learnetcd.util.text import printable

OK = "OK"


def program_of(verb: str, kind: str) -> str:
    """The program that makes a call."""
    return {
        "reconcile": f"{kind} controller",
        "renew": "Controller manager",
        "watch": WATCH_CACHE,
        "compact": "apiserver",
    }.get(verb, "kubectl")


def note(api: ApiServer, sentence: str) -> None:
    """Add a sentence to the run."""
    api.etcd.decide(Note(printable(sentence)))


def note_call(api: ApiServer, sentence: str, verb: str, kind: str, version: int = 0) -> None:
    """Note the start of a call, and make its program the sender of the requests that follow."""
    api.etcd.client = program_of(verb, kind)
    api.etcd.decide(Note(printable(sentence), api.etcd.client, verb, kind, version))


def note_result(api: ApiServer, sentence: str) -> None:
    """Note that the current call has succeeded."""
    api.etcd.decide(Note(printable(sentence), api.etcd.client, outcome=OK))


def failure_note(client: str, error: Exception) -> Note:
    """Report an API error, or a lost Lease."""
    if isinstance(error, ApiError):
        sentence = f"The apiserver responds {error}."
        outcome = f"{error.code} {type(error).__name__}"
        if str(error).endswith("database space exceeded"):
            outcome = "500: database full"
    else:
        sentence = f'The controller manager exits with the message "{error}".'
        outcome = str(error)
    return Note(printable(sentence), client, outcome=outcome)


def note_cache_state(api: ApiServer, kind: str) -> None:
    """Compare the watch cache with etcd, if this kind is cached."""
    cache = watch_cache(api.etcd.world, kind)
    if cache is not None:
        cached = format_names(cache.items)
        actual = format_names(stored_objects(api.etcd.world, api.etcd.member, kind))
        comparison = "like etcd" if cached == actual else f"but etcd has {actual}"
        note(api, f"The watch cache has {cached}, {comparison}.")


def describe(item: ApiObject) -> str:
    """Describe an object: `Deployment web replicas=2 image=v1, at resourceVersion 3`."""
    text = f"{item.kind} {item.name}"
    if item.kind in ("Deployment", "ReplicaSet"):
        text += f" replicas={item.replicas}"
    if item.image:
        text += f" image={item.image}"
    return f"{text}, at resourceVersion {item.resource_version}"


def format_names(items: list[ApiObject]) -> str:
    """Name some objects of one kind: `Pod a`, `Pods a, b`, or `nothing`."""
    if not items:
        return "nothing"
    kind = items[0].kind
    names = ", ".join(item.name for item in items)
    return f"{kind}s {names}" if len(items) > 1 else f"{kind} {names}"
