"""The requests of a `TinyCluster` in etcd's v2 API, which is the default."""

from learnetcd.errors import UserError
from learnetcd.hooks import arguments
from learnetcd.hooks.entry import Change
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.client import Request, is_swap


def needs_v3_error(feature: str) -> UserError:
    """Build the error for a method or an option that v2 lacks."""
    return UserError(f"{feature} needs the v3 API. Use TinyCluster(v3=True).")


class V2Api:
    """Turns a program's arguments into commands, and responses into results."""

    def put(self, key: str, value: str, *, lease: int, ttl: int | None) -> Command:
        """A write."""
        _reject_v3_options(lease=lease)
        options = {} if ttl is None else {"ttl": str(arguments.whole_number("ttl", ttl))}
        return _write(key, value, options)

    def get(self, key: str, *, prefix: bool, revision: int, serializable: bool) -> Command:
        """A read."""
        _reject_v3_options(prefix=prefix, revision=revision)
        return Command("get", key=_checked_key(key), is_local=bool(serializable))

    def delete(self, key: str, *, prefix: bool) -> Command:
        """A deletion."""
        _reject_v3_options(prefix=prefix)
        return Command("delete", key=_checked_key(key))

    def compare_and_swap(self, key: str, expected: str | None, value: str, lease: int) -> Command:
        """A write with a condition."""
        _reject_v3_options(lease=lease)
        if expected is None:
            return _write(key, value, {"prevExist": "false"})
        return _write(key, value, {"prevValue": arguments.text("The expected value", expected)})

    def watch(self, key: str, *, prefix: bool, revision: int) -> Command:
        """A watch for one change."""
        _reject_v3_options(prefix=prefix)
        index = arguments.whole_number("revision", revision)
        options = {"waitIndex": str(index)} if index else {}
        return Command("watch", key=_checked_key(key), options=options)

    def changes_of(self, request: Request) -> list[Change]:
        """The one change that a watch has received, or an empty list."""
        response = request.response
        if request.verb != "watch" or not response.action:
            return []
        return [Change(request.key, response.value, response.index)]

    def result_of(self, request: Request) -> object:
        """The result of a request that has succeeded, and is not a watch."""
        response = request.response
        match request.verb:
            case "get":
                return response.value
            case "delete":
                return 1 if response.action else 0
            case "put" if is_swap(request):
                return response.state == "ok"
        return response.index


def _write(key: str, value: str, options: dict[str, str]) -> Command:
    value = arguments.text("A value", value)
    return Command("put", key=_checked_key(key), value=value, options=options)


def _checked_key(key: str) -> str:
    if not arguments.text("A key", key):
        raise UserError("Expected a key, such as 'x', but got an empty string.")
    return key


def _reject_v3_options(**options: object) -> None:
    for name, value in options.items():
        if value:
            raise needs_v3_error(f"{name}=")
