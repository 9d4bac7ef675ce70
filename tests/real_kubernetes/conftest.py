"""One control plane on stepped members serves all tests, because starting it takes a while."""

from collections.abc import Iterator
from contextlib import closing

import pytest

from learnetcd.stepping.session.real.kubernetes import KubernetesSession
from tests.real_kubernetes.programs import Kubectl
from tests.stepping.session.live import WALL_MS


@pytest.fixture(scope="session")
def started_session() -> Iterator[KubernetesSession]:
    with closing(KubernetesSession(wall_ms=WALL_MS)) as session:
        session.make_ready()
        yield session


@pytest.fixture
def kubernetes(started_session: KubernetesSession) -> KubernetesSession:
    """The session of `learnetcd kubernetes`. No write stops until a test sets `stop_at`."""
    started_session.stop_at = ()
    return started_session


@pytest.fixture
def kubectl(kubernetes: KubernetesSession) -> Kubectl:
    return Kubectl(kubernetes.plane.kubectl)
