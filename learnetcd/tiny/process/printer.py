"""What a process prints."""

import sys

from ..cluster.transport import Envelope
from ..etcd import Etcd
from ..member import Member
from ..raft import Message

MISMATCH = (
    "cluster ID mismatch: {} refuses {}, which is from another cluster (ID {:x}). All founders "
    "must start with the same --initial-cluster and token, and from the same backup, if any."
)


class Printer:
    """The trace hook. It prints role changes, or every step except repeated heartbeats."""

    def __init__(self, name: str, verbose: bool) -> None:
        self.name, self.verbose = name, verbose
        self.previous: dict[str, object] = {}

    def __call__(self, member: Member, verb: str, subject: object) -> None:
        """Print one step. It calls a peer by its name, once that is published."""
        if verb == "refuses" and isinstance(subject, Envelope):
            return self.report_mismatch(subject)
        if isinstance(subject, Message) and isinstance(member, Etcd):
            word, peer = ("to", subject.receiver) if verb == "sends" else ("from", subject.sender)
            verb += f" {word} {member.roster.names.get(peer, peer)}"
            if self.previous.get(verb) == subject:
                return
            self.previous[verb], subject = subject, subject.body
        if self.verbose or verb == "becomes":
            log(f"{self.name} term {member.raft.term}: {verb} {subject}"[:200])

    def report_mismatch(self, message: Envelope) -> None:
        """Explain, once for each sender, why its messages are refused."""
        if self.previous.get(message.url) != message.cluster_id:
            self.previous[message.url] = message.cluster_id
            log(MISMATCH.format(self.name, message.url, message.cluster_id))


def log(line: str) -> None:
    """Print a line in one write, because the members may share a terminal."""
    print(line + "\n", end="", flush=True)


def warn(text: str) -> None:
    """Tell the operator what has become of a setting."""
    print(f"note: {text}", file=sys.stderr)
