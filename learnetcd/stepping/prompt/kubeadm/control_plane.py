"""The programs in the node's containers: who can connect to whom, and the apiserver's cache.

    kubectl, the controllers  --TLS-->  kube-apiserver  --TLS-->  etcd

The cache lists etcd once, and then watches from the next revision. A restore takes etcd back
to an earlier revision, so the cache is never notified of the restored objects.

Source: k8s.io/apiserver pkg/storage/cacher, and pkg/storage/storagebackend/factory/etcd3.go.
"""

from learnetcd.etcd.etcdctl.endpoints import Endpoint, InvalidUrlError
from learnetcd.etcd.etcdctl.v3.settings import parse_endpoint
from learnetcd.etcd.store_v3.key_range import end_of_prefix, key_range
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.stepping.prompt.kubeadm import pki
from learnetcd.stepping.prompt.kubeadm.kubelet import Container, Kubelet
from learnetcd.stepping.prompt.kubeadm.manifest import ADDRESS, APISERVER, CONTROLLERS, ETCD, NODE
from learnetcd.stepping.prompt.kubeadm.pod_checks import ETCD_CLIENT_FLAGS
from learnetcd.stepping.simulator.incidents.node import MEMBER
from learnetcd.stepping.simulator.kubernetes.objects import API_VERSIONS, key_of

DIAL_TIMEOUT_MS = 20_000
PREFIXES = tuple(map(key_of, API_VERSIONS))
REFUSED = f"The connection to the server {ADDRESS}:6443 was refused"
UNAUTHORIZED = "error: You must be logged in to the server (Unauthorized)"
UNVERIFIED = "tls: failed to verify certificate"
HOSTS = {"localhost": "127.0.0.1", "0.0.0.0": "127.0.0.1", NODE: ADDRESS}
"""The address that a client reaches under each other name."""


def listener_at(urls: str, endpoint: Endpoint) -> Endpoint | None:
    """The one of a server's URLs that accepts the connections to an endpoint."""
    host = HOSTS.get(endpoint.host, endpoint.host)
    for url in filter(None, urls.split(",")):
        listener = parse_endpoint(url.strip(), is_secure=False)
        hosts = [HOSTS.get(listener.host, listener.host)]
        if listener.host in ("0.0.0.0", "::"):
            hosts = ["127.0.0.1", "::1", ADDRESS]
        if listener.port == endpoint.port and host in hosts:
            return listener
    return None


class ControlPlane:
    """What the apiserver and the controllers do while their containers run."""

    def __init__(self, kubelet: Kubelet) -> None:
        self.kubelet = kubelet
        self.cache: dict[bytes, KeyValue] = {}
        self._revision = 0
        self._serving: Container | None = None
        """The latest apiserver that has reached etcd, and so has begun to serve."""
        self._etcd: Container | None = None
        """The etcd to which it is connected."""

    @property
    def is_serving(self) -> bool:
        """Whether the apiserver accepts connections."""
        return self._serving is not None and self._serving is self.kubelet.running(APISERVER)

    @property
    def has_etcd(self) -> bool:
        """Whether the apiserver serves, and is connected to etcd."""
        is_connected = self._etcd is not None and self._etcd is self.kubelet.running(ETCD)
        return self.is_serving and is_connected

    def stored(self) -> dict[bytes, KeyValue]:
        """The objects that etcd has."""
        keys = self.kubelet.world.member(MEMBER).v3.store.keys
        ranges = (key_range(prefix, end_of_prefix(prefix)) for prefix in PREFIXES)
        return {kv.key: kv for span in ranges for kv in keys.in_range(span)}

    def run(self) -> None:
        """Let each program retry its connection, and the cache follow etcd."""
        kubelet = self.kubelet
        if (apiserver := kubelet.running(APISERVER)) and not self.has_etcd:
            self._connect(apiserver)
        if self.has_etcd:
            self._watch()
        for controller in filter(None, map(kubelet.running, CONTROLLERS)):
            if error := self.api_error(controller.kubeconfig):
                reason = "Unauthorized" if error == UNAUTHORIZED else error
                kubelet.write(controller.log, "E", f"error retrieving resource lock: {reason}")
            else:
                kubelet.write(controller.log, "I", "successfully acquired lease")

    def etcd_error(self, url: str, client: pki.Credentials, *, verifies: bool = True) -> str:
        """Try to connect a client to etcd, which logs a rejection. Return the error, or ""."""
        etcd = self.kubelet.running(ETCD)
        urls = ""
        if etcd:
            urls = etcd.pod.flags.get("listen-client-urls", "http://localhost:2379")
        try:
            has_tls_files = bool(client.authority or client.certificate)
            endpoint = parse_endpoint(url, is_secure=has_tls_files)
            listener = listener_at(urls, endpoint)
        except InvalidUrlError as invalid:
            return str(invalid)
        if etcd is None or listener is None:
            host, port = endpoint.address
            return f"dial tcp {HOSTS.get(host, host)}:{port}: connect: connection refused"
        match endpoint.scheme, listener.scheme:
            case "http", "http":
                return ""
            case _, "http":
                return "authentication handshake failed: EOF"
            case "http", _:
                error = "error reading server preface: EOF"
                logged = "tls: first record does not look like a TLS handshake"
            case _:
                error, logged = self._handshake(etcd, client, verifies=verifies)
        if logged:
            message = f'rejected connection on client endpoint error="{logged}"'
            self.kubelet.write(etcd.log, "W", message)
        return error

    def _handshake(
        self, etcd: Container, client: pki.Credentials, *, verifies: bool
    ) -> tuple[str, str]:
        """The errors that the client and etcd report."""
        now_ms = self.kubelet.wall_ms
        try:
            server = self.kubelet.credentials(etcd.pod)
        except pki.TlsError as missing:
            return "remote error: tls: internal error", str(missing)
        if verifies and (error := pki.verify(server.certificate, client.authority, now_ms)):
            failure = f"authentication handshake failed: {UNVERIFIED}: {error}"
            return failure, "remote error: tls: bad certificate"
        if server.authority is None and etcd.pod.flag("client-cert-auth") != "true":
            return "", ""
        if not pki.is_issued_by(client.certificate, server.authority):
            # Go's client does not even send a certificate of another authority.
            return (
                "remote error: tls: certificate required",
                "tls: client didn't provide a certificate",
            )
        if error := pki.verify(client.certificate, server.authority, now_ms):
            return "remote error: tls: expired certificate", f"{UNVERIFIED}: {error}"
        return "", ""

    def api_error(self, client: pki.Credentials | None) -> str:
        """What kubectl prints if it cannot use the apiserver with these credentials, or ""."""
        if not (self.is_serving and self._serving and client):
            return f"{REFUSED} - did you specify the right host or port?"
        now_ms = self.kubelet.wall_ms
        try:
            server = self.kubelet.credentials(self._serving.pod)
        except pki.TlsError as missing:
            return f"Unable to connect to the server: {missing}"
        if error := pki.verify(server.certificate, client.authority, now_ms):
            return f"Unable to connect to the server: {UNVERIFIED}: {error}"
        rejection = pki.verify(client.certificate, server.authority, now_ms)
        if rejection:
            return UNAUTHORIZED
        if not self.has_etcd:
            return "Error from server: etcdserver: request timed out"
        return ""

    def _connect(self, apiserver: Container) -> None:
        kubelet = self.kubelet
        url = apiserver.pod.flag("etcd-servers").split(",")[0]
        try:
            client = kubelet.credentials(apiserver.pod, *ETCD_CLIENT_FLAGS)
            error = self.etcd_error(url, client)
        except pki.TlsError as missing:
            error = str(missing)
        if error:
            kubelet.write(apiserver.log, "W", f"grpc: failed to connect to {url}. Err: {error}")
            if not self.is_serving and kubelet.world.now >= apiserver.started_at + DIAL_TIMEOUT_MS:
                reason = "error creating storage factory: context deadline exceeded"
                kubelet.fail(apiserver, f"Error creating leases: {reason}")
        elif kubelet.world.member(MEMBER).raft.leader:
            if not self.is_serving:
                self._revision = 0
                kubelet.write(apiserver.log, "I", "Serving securely on [::]:6443")
            self._serving = apiserver
            self._etcd = kubelet.running(ETCD)

    def _watch(self) -> None:
        """Apply etcd's new changes to the cache. List first if it is new or they are compacted."""
        keys = self.kubelet.world.member(MEMBER).v3.store.keys
        if not self._revision or keys.compact_revision > self._revision + 1:
            self.cache = self.stored()
            self._revision = keys.revision
        for change in keys.changes(self._revision + 1):
            if change.is_tombstone:
                self.cache.pop(change.kv.key, None)
            elif change.kv.key.startswith(PREFIXES):
                self.cache[change.kv.key] = change.kv
        self._revision = max(self._revision, keys.revision)
