"""The real Kubernetes programs, for tests. `make kubernetes-test` needs them on PATH."""

import json
import subprocess
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.server.local.control_plane import ControlPlane
from learnetcd.stepping.session.real.kubernetes import KubernetesSession
from tests.support.processes import environment
from tests.support.waiting import TIMEOUT_S

CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"


@contextmanager
def apiserver(folder: Path, etcd_urls: Sequence[str], *flags: str) -> Iterator[Kubectl]:
    """Run kube-apiserver on these members."""
    plane = ControlPlane(folder, etcd_urls, flags)
    try:
        plane.start()
        yield Kubectl(plane.kubectl)
    finally:
        plane.stop()


class Kubectl:
    """The kubectl of one control plane. Its home directory is empty, and must stay so."""

    def __init__(self, script: Path) -> None:
        self.script = script
        self.home = script.parent / "home"
        self.home.mkdir(exist_ok=True)
        self._environment = environment() | {"HOME": str(self.home)}

    def __call__(self, *args: str, stdin: object = None) -> str:
        """Run a command that must succeed, and return its output."""
        result = self.attempt(*args, stdin=stdin)
        assert result.returncode == 0, result.stderr
        return result.stdout

    def attempt(self, *args: str, stdin: object = None) -> subprocess.CompletedProcess[str]:
        """Run a command, with an object on its stdin."""
        return subprocess.run(
            [self.script, *args],
            input=json.dumps(stdin),
            capture_output=True,
            text=True,
            env=self._environment,
            timeout=TIMEOUT_S,
            check=False,
        )

    def json(self, *args: str) -> Any:
        return json.loads(self(*args, "-o", "json"))

    @contextmanager
    def started(self, *args: str) -> Iterator[subprocess.Popen[str]]:
        """Run a command while the block runs."""
        with subprocess.Popen(
            [self.script, *args],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            text=True,
            env=self._environment,
        ) as process:
            try:
                yield process
            finally:
                process.kill()

    def events(self, query: str, until: Callable[[Any], object]) -> list[Any]:
        """Watch ConfigMaps, and return the events up to the one that is waited for."""
        found = []
        path = f"{CONFIG_MAPS}?watch=1&timeoutSeconds={TIMEOUT_S}&{query}"
        with self.started("get", "--raw", path) as watch:
            for line in watch.stdout:
                found.append(json.loads(line))
                if until(found[-1]):
                    return found
        raise AssertionError(f"the watch ended after {found}")


def requests_of(session: KubernetesSession) -> list[Any]:
    """The messages that the members have admitted so far: RangeRequest, TxnRequest and so on."""
    with session.lock:
        records = session.history.timeline.world.clients.values()
        return [
            record.request.message for record in records if isinstance(record.request, V3Request)
        ]
