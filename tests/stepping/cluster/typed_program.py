"""What a type checker must accept and flag. mypy reports each `type: ignore` that is not needed."""

from learnetcd import Cluster, events


def on_vote(event: events.VoteGranted) -> None:
    print(event.candidate)


def on_either(event: events.VoteGranted | events.VoteRejected) -> None:
    print(event.candidate)


def accepted(cluster: Cluster, sent: events.MessageSent) -> None:
    print(cluster["S1"].role == "leader", sent.kind == "AppendEntries")
    cluster.wait_for_leader().crash()
    cluster.on(events.VoteGranted, print)
    cluster.on(events.VoteGranted, lambda event: event.candidate.crash())
    cluster.off(cluster.on(events.VoteGranted)(on_vote))
    cluster.on(events.VoteGranted, events.VoteRejected)(on_either)
    cluster.on(events.VoteGranted)(cluster.on(events.VoteRejected)(on_either))
    cluster.on()(print)


def flagged(cluster: Cluster, sent: events.MessageSent) -> None:
    print(cluster["S1"].role == "Leader")  # type: ignore[comparison-overlap]
    print(sent.kind == "Append")  # type: ignore[comparison-overlap]
    cluster.on(events.BecameLeader)(on_vote)  # type: ignore[arg-type]
    cluster.on(events.BecameLeader, on_vote)  # type: ignore[arg-type]
