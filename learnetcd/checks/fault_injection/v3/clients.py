"""Clients that put, compare, read and delete v3 keys, individually and in transactions.

    c1   put a=c1-7: 41     if a is as of 41, put a=c1-8 and b=c1-8, else read a     read all at 38

Clients never retry, and no two requests write the same value. Each request goes to a random
member's JSON gateway.
"""

from dataclasses import dataclass, field

import trio

from learnetcd.checks.fault_injection.clients import (
    RECONNECT_PAUSE_S,
    RESPONSE_TIMEOUT_S,
    TestClient,
)
from learnetcd.checks.fault_injection.members import GuaranteeViolatedError
from learnetcd.checks.fault_injection.v3.history import V3Exchange
from learnetcd.checks.fault_injection.v3.reference_model import (
    Request,
    Response,
    has_changed_keys,
    unwrap_responses,
    without_headers,
)
from learnetcd.client.results import ClientError
from learnetcd.client.v3.calls import JSON_HEADERS, parse_message
from learnetcd.client.v3.client import operation
from learnetcd.client.v3.requests import Key, delete, get, put
from learnetcd.client.v3.results import LeaseNotFoundError
from learnetcd.errors import OutcomeUnknownError
from learnetcd.etcd.api_v3.message_json import to_json
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError, NotConnectedError
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeRequest,
    DeleteRangeResponse,
    PutRequest,
    PutResponse,
    RangeRequest,
    RangeResponse,
    TxnRequest,
    TxnResponse,
)

KEYS = "abcd"
PAUSE_S = 0.2
"""These clients send fewer requests than the v2 clients, since all of them share the same disks."""
CALLS: dict[type[Request], tuple[str, type[Response]]] = {
    RangeRequest: ("kv/range", RangeResponse),
    PutRequest: ("kv/put", PutResponse),
    DeleteRangeRequest: ("kv/deleterange", DeleteRangeResponse),
    TxnRequest: ("kv/txn", TxnResponse),
}


@dataclass(slots=True)
class V3Client(TestClient):
    """A client of the v3 API."""

    last_changed: dict[str, int] = field(default_factory=dict)
    """The last known revision of each key, for the next comparison."""

    async def run(self) -> None:
        """Send requests until the history is closed."""
        async with HttpClient(RESPONSE_TIMEOUT_S) as client:
            while not self.history.is_closed:
                key = self.rng.choice(KEYS)
                result = await self.execute(client, self.random_request(key))
                if result is not None:
                    self.remember_revision(key, result)
                await trio.sleep(self.rng.uniform(0.5, 1.5) * PAUSE_S)

    def random_request(self, key: str) -> Request:
        """A random request."""
        known = self.last_changed.get(key, 0)
        value = self.new_value()
        roll = self.rng.random()
        if roll < 0.2:
            return get("", prefix=True)
        if roll < 0.3:
            return get("", prefix=True, revision=self.rng.randint(0, known))
        if roll < 0.35:
            return delete(key, previous=True)
        if roll < 0.6:
            return put(key, value, previous=True)
        other_key = self.rng.choice(KEYS.replace(key, ""))
        return TxnRequest(
            compare=(Key(key).mod_revision == known,),
            success=(operation(put(key, value)), operation(put(other_key, value))),
            failure=(operation(get(key)),),
        )

    def remember_revision(self, key: str, result: V3Exchange) -> None:
        """Remember a key's latest revision, from this write or from a failed transaction's read."""
        match result.response:
            case TxnResponse(succeeded=False) as failed:
                (read,) = unwrap_responses(failed)
                assert isinstance(read, RangeResponse), f"the clients only read there: {read}"
                self.last_changed[key] = read.kvs[0].mod_revision if read.kvs else 0
            case DeleteRangeResponse():
                self.last_changed[key] = 0
            case _ if result.done:
                self.last_changed[key] = result.index

    async def execute(
        self, client: HttpClient, request: Request, server: str = ""
    ) -> V3Exchange | None:
        """Send a key-value request to a random member. Record and return any response."""
        path, response_type = CALLS[type(request)]
        server = server or self.rng.choice(self.urls)
        called = trio.current_time()
        response = await self.call(client, server, path, request, response_type)
        if response is None:
            return None
        if response.header is None:
            raise GuaranteeViolatedError(f"{server} responded without a header: {response}")
        write = response if has_changed_keys(response) else None
        result = V3Exchange(
            client=self.name,
            server=server,
            called=called,
            returned=trio.current_time(),
            request=request,
            index=response.header.revision,
            term=response.header.raft_term,
            done=write,
            response=without_headers(response),
        )
        self.history.v3.record_response(result)
        return result

    async def call[MessageT: Message](
        self, client: HttpClient, server: str, path: str, request: Message, response: type[MessageT]
    ) -> MessageT | None:
        """Send a request once. Return None if its outcome is unknown or its lease is gone."""
        try:
            http_response = await client.request(
                server, "POST", f"/v3/{path}", JSON_HEADERS, to_json(request).encode()
            )
            return parse_message(server, http_response.status, http_response.body, response)
        except NotConnectedError:
            await trio.sleep(RECONNECT_PAUSE_S)
        except LeaseNotFoundError:
            pass
        except NoResponseError, OutcomeUnknownError:
            if not isinstance(request, RangeRequest):
                self.history.v3.unknown_outcomes += 1
            if isinstance(request, DeleteRangeRequest):
                self.history.v3.unknown_deletes[request.key] += 1
        except ClientError as error:
            raise GuaranteeViolatedError(
                f"{server} failed {self.name}'s request {request}: {error}"
            ) from error
        return None
