"""The labels of the requests and entries of the tree in `tiny/v2/`."""

from typing import Any

from learnetcd.view_model.labels import Label, key_label, option, pair_label

EPOCH_S = 1_700_000_000
"""What `time.time` returns when a run starts."""

CATCH_UP = Label("catch-up", verb="get")
"""The entry of `catch_up_with_log`, which is a read of the root."""

DIRECTORY_VERBS = {False: "mkdir", None: "setdir", True: "updatedir"}
"""etcdctl's verb for each value of `prevExist`."""


def run_time_ms(time_s: float) -> int:
    """A member's reading of `time.time`, on the clock that the picture shows."""
    return round(1000 * (time_s - EPOCH_S))


def path_label(key: str) -> Label:
    """A key without its first slash, as on the tiles, or `/` for the root."""
    return key_label(key.removeprefix("/") or "/")


def in_order_label(directory: str, value: str) -> Label:
    """`jobs/+=mail`. The key gets its number only when the entry is applied."""
    return pair_label(f"{directory}/+".lstrip("/"), value)


def tree_label(arguments: list[Any]) -> Label | None:
    """The label of an entry's request and options, unless the core has one for that request."""
    match arguments:
        case [["GET", "/", *_], _]:
            return CATCH_UP
        case [["PUT" | "POST" as method, str(key), str(value), exists, *_], [directory, *_, end]]:
            deadline = option(f"until {run_time_ms(end) / 1000:.1f} s" if end else "")
            if method == "POST":
                return Label(in_order_label(key, value), deadline, verb="post")
            if directory:
                verb = DIRECTORY_VERBS[exists]
                return Label(f"{verb} ", path_label(key), deadline, verb=verb)
            return Label(pair_label(key.removeprefix("/"), value), deadline) if end else None
    return None
