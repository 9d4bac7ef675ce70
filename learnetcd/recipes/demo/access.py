"""Access: which API a demo's programs use, and which user they authenticate as.

learnetcd demo lock              keys with a time to live, compare-and-swap
learnetcd demo lock --v3         leases and transactions
"""

from collections.abc import Sequence
from dataclasses import dataclass

from learnetcd.client import AnyClient, Client, v3
from learnetcd.client.client import RESPONSE_TIMEOUT_S, TIMEOUT_S
from learnetcd.client.failover import Transport
from learnetcd.client.http_transport import HttpTransport
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.net.http_client import NO_CREDENTIALS


@dataclass(frozen=True, slots=True)
class Access:
    """How to reach a cluster."""

    credentials: Credentials = NO_CREDENTIALS
    use_v3: bool = False

    def transport(self, response_timeout_s: float = RESPONSE_TIMEOUT_S) -> HttpTransport:
        """Create a transport for one client."""
        # In the v3 API, the client obtains a token and sends that instead.
        credentials = self.credentials.certificates if self.use_v3 else self.credentials
        return HttpTransport(response_timeout_s, credentials=credentials)

    def client(
        self, urls: Sequence[str], transport: Transport, timeout_s: float = TIMEOUT_S
    ) -> AnyClient:
        """Make a client for the recipes."""
        if self.use_v3:
            return v3.Files(
                v3.Client(urls, transport, timeout_s=timeout_s, credentials=self.credentials)
            )
        return Client(urls, transport, timeout_s=timeout_s)
