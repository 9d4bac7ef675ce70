"""What the printed book's index lists: subjects, commands, flags and metrics.

This module describes them as patterns. `layout/index.typ` finds their pages during typesetting.
"""

import re
from collections.abc import Iterable

from learnetcd.etcd.etcdctl import verbs as v2_verbs
from learnetcd.etcd.etcdctl.v3 import verbs as v3_verbs
from learnetcd.views.controller.glossary import GLOSSARY
from learnetcd_book.printed.markup import blocks, call, string

OTHER_SUBJECTS = """\
advertised URL · alarm · apiserver · applier · apply queue · authentication · B+ tree · backup ·
Byzantine fault · certificate · checksum · clock · Cloudflare · cluster ID · cluster token ·
consistency check · Consul · controller · CORRUPT · corruption · data directory ·
failover · free list · gRPC · histogram · Jepsen · keep-alive · kubeadm · Kubernetes · latency ·
Leader Completeness · lessor · listen URL · liveness · lock · Log Matching · lost update ·
member ID · model checker · monotonic reads · NOSPACE · p99 · prefix · Prometheus · protobuf ·
read loop · read-your-writes · request key · restore · retry · rolling restart · safety ·
service discovery · State Machine Safety · stickiness · throughput · tiny edition · TLS ·
tombstone · trio · upgrade · victim · voter · watch cache · ZooKeeper"""
"""Those that the glossary does not define."""

AMBIGUOUS = {"await", "channel", "event", "forward", "generation", "node", "page", "task"}
"""Terms of the glossary that the text also uses in other senses, so a mention proves nothing."""

OTHER_SENSES = {
    "backend in 15": "",  # a load balancer's
    "leader election in 3a": "",  # the title of chapter 3
    **{f"lock in {chapter}": "lock (mutex)" for chapter in (22, 23, 24)},
}
"""The entry, if any, for a subject in a chapter where it means something else."""

OTHER_COMMANDS = (
    r"(etcdutl) (snapshot [a-z]+|defrag|hashkv)",
    r"(kubeadm) (certs [a-z-]+)",
    r"(kubectl) (apply|create|delete|get|replace|scale|set image)",
)
FLAG = r"\B(--[a-z][a-z0-9-]*[a-z0-9])(?:[^\w-]|$)"
METRIC = r"\b(etcd_(?:server|disk|network|mvcc|debugging)_[a-z0-9_]+?)(?:_bucket|_sum|_count)?\b"
IGNORED_CODE = r"\b(?:learnetcd (?:tui|lesson|check|cluster|certs)|python3?|curl|openssl)\b"
"""Lines whose flags belong to a program that is not the book's subject."""

KEY = """\
A bold number is where a term is explained. For an entry that comes up often, only the pages that
say most about it are listed."""


def indexed(text: str) -> str:
    """Return a part of the book, with marks where it mentions an entry of the index."""
    subjects = sorted({*GLOSSARY, *re.split(r" ·\s", OTHER_SUBJECTS)} - AMBIGUOUS)
    # A pattern tries its alternatives in order, so "commit index" must precede "commit".
    words = {subject: _words(subject) for subject in sorted(subjects, key=len, reverse=True)}
    names = {"command": _commands(), "flag": FLAG, "metric": METRIC}
    arguments = ", ".join([*map(_dictionary, (words, OTHER_SENSES, names)), string(IGNORED_CODE)])
    return call(f"indexed.with({arguments})", text)


def index() -> str:
    """Return the index, without its title."""
    titles = "subject: [Subjects], command: [Commands], flag: [Flags], metric: [Metrics]"
    terms = "".join(f"{string(term)}, " for term in GLOSSARY)
    return f"{blocks(KEY)}#index(({terms}), {titles})\n\n"


def _words(subject: str) -> str:
    """Return a pattern for a subject, which may be in the plural, or begin a sentence."""
    first, rest = subject[0], subject[1:].replace("+", r"\+")
    return f"[{first}{first.upper()}]{rest}(?:e?s)?"


def _commands() -> str:
    verbs = _any_of(verb.name for verb in (*v3_verbs.VERBS, *v2_verbs.VERBS))
    global_flags = r"(?: --[a-z-]+=\S+| --(?:endpoints|cacert|cert|key) \S+| -w \S+)*"
    return rf"\b(?:(etcdctl){global_flags} ({verbs})|{'|'.join(OTHER_COMMANDS)})\b"


def _any_of(names: Iterable[str]) -> str:
    return "|".join(sorted(set(names), key=lambda name: (-len(name), name)))


def _dictionary(items: dict[str, str]) -> str:
    pairs = (f"{string(key)}: {string(value)}" for key, value in items.items())
    return f"({', '.join(pairs)})"
