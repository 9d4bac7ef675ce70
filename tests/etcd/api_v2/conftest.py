"""What the tests of the interface share."""

import pytest

from tests.etcd.api_v2.in_memory_server import InMemoryServer


@pytest.fixture
def server() -> InMemoryServer:
    """A member that is the whole cluster, and leads it."""
    return InMemoryServer()
