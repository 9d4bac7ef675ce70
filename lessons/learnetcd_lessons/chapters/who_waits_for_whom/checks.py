"""The check of the learner's Ready loop, which records the order of its calls."""

from types import ModuleType

from learnetcd.student_code.ready_loop import Host, Ready

ARGUMENTS = {"save": "entries", "send": "messages", "queue": "committed"}
"""The field of a `Ready` that each method of the host takes."""


def check_handle_ready(module: ModuleType) -> str:
    """Give a follower and a leader a batch in which entry 7 is committed and entry 8 is new."""
    for role, message in ("follower", "I have entry 8"), ("leader", "Here is entry 8"):
        host = Host()
        module.handle_ready(Ready(["entry 8"], [message], ["entry 7"]), role == "leader", host)
        ready = Ready(["entry 8"], [message], ["entry 7"])  # the learner may have changed theirs
        order = [name for name, _ in host.calls]
        if mistake := _check_calls(host, ready) or _check_order(order, role):
            return f"{mistake}\n  Your calls as a {role}: {', '.join(order) or 'none'}"
    return ""


def _check_calls(host: Host, ready: Ready) -> str:
    names = [name for name, _ in host.calls]
    if "apply" in names:
        return (
            "Your loop waits for `apply`. If entry 7 deletes a million keys, no heartbeat is sent "
            "or answered until it has finished."
        )
    for name in (*ARGUMENTS, "advance"):
        if (count := names.count(name)) != 1:
            return f"Expected one call of `host.{name}` for each Ready; found {count}."
    for name, argument in host.calls:
        if name in ARGUMENTS and argument != getattr(ready, ARGUMENTS[name]):
            return f"`host.{name}` takes `ready.{ARGUMENTS[name]}`, but got {argument!r}."
    return ""


def _check_order(order: list[str], role: str) -> str:
    def is_before(first: str, second: str) -> bool:
        return order.index(first) < order.index(second)

    if role == "follower" and is_before("send", "save"):
        return (
            'The follower says "I have entry 8" before its fsync. If the power fails now, the '
            "leader has counted a copy that does not exist, and may lose an acknowledged write."
        )
    if order[-1] != "advance":
        return f"`advance` tells Raft that the batch is done, but `{order[-1]}` is still to come."
    if is_before("save", "queue"):
        return (
            "This is safe, but entry 7 is already committed, and its client now also waits for "
            "the fsync of entry 8."
        )
    if role == "leader" and is_before("save", "send"):
        return (
            "This is safe, but the followers get entry 8 only after the leader's fsync, so the "
            'write waits for two fsyncs in a row. Does "Here is entry 8" promise anything?'
        )
    return ""
