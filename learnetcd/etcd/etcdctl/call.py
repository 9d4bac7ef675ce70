"""A call: one invocation of a verb, with its settings, flags, arguments and client.

    learnetcd ctl -o json set --ttl 5 /k v

    settings    output json, the default endpoints ...
    flags       ttl = 5
    arguments   /k, v

Errors are detected in the same order as in etcdctl, because a script can observe that order when
several things are wrong: an invalid flag, then an unreachable cluster, then a missing argument.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from learnetcd.etcd.etcdctl import keys
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.exchange import Request
from learnetcd.etcd.etcdctl.failures import RequestError, error, usage_error
from learnetcd.etcd.etcdctl.flags import DECLARED_NAMES, Value
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.etcdctl.settings import Settings
from learnetcd.util.text import bytes_to_text


@dataclass(frozen=True, slots=True)
class Call:
    """The settings, flags and arguments of one verb."""

    settings: Settings
    flags: Mapping[str, Value]
    """The flags of the verb that were given."""
    arguments: Sequence[str]
    client: EndpointClient
    global_flags: Mapping[str, Value]
    """The flags that precede a v2 verb. For a v3 verb, this and `flags` both hold all flags."""
    program: str = "ctl"
    """The word after `learnetcd`: `ctl`, `etcdctl` or `etcdutl`."""

    @property
    def emulates_etcd_3_6(self) -> bool:
        """Whether to behave like the tools of etcd 3.6, where they differ from those of 3.4."""
        return self.program != "ctl"

    @property
    def output_format(self) -> str:
        """The output format: simple, extended or json."""
        return self.settings.output

    def bool_flag(self, name: str) -> bool:
        """Whether a switch is set."""
        return bool(self._flag(name, False))

    def number(self, name: str) -> int:
        """Return a numeric flag's value, or 0 if it was not given."""
        return int(self._flag(name, 0))

    def text(self, name: str) -> str:
        """Return a string flag's value, or "" if it was not given."""
        return str(self._flag(name, ""))

    def _flag(self, name: str, default: Value) -> Value:
        assert name in DECLARED_NAMES, f"no verb has a flag named {name!r}"
        return self.flags.get(name, default)

    def key(self) -> str:
        """Return the first argument."""
        if not self.arguments:
            raise usage_error("key required")
        return self.arguments[0]

    def value(self) -> str:
        """Return the second argument, or read stdin if it is absent. `-` has no special meaning."""
        if len(self.arguments) > 1:
            return self.arguments[1]
        value = bytes_to_text(host().read_all())
        if not value:
            raise usage_error("value required")
        return value

    def send_request(self, request: Request) -> keys.Result:
        """Send a request to the keys API, ending the command if it fails."""
        try:
            return keys.send_request(self.client, request)
        except RequestError as failure:
            raise error(failure) from None
