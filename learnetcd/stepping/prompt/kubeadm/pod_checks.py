"""What a Pod's program checks when it starts, and which edits of a manifest are not simulated.

etcd's flags are checked by the server's own code. Of the other programs, only the files are known.
"""

from urllib.parse import urlsplit

from learnetcd.errors import UserError
from learnetcd.etcd.server.options import configuration, setting_sources
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.stepping.prompt.cluster import startup
from learnetcd.stepping.prompt.cluster.endpoints import LOCAL_HOSTS
from learnetcd.stepping.prompt.kubeadm import etcd_flags, manifest, pki
from learnetcd.stepping.prompt.kubeadm.manifest import ADDRESS, APISERVER, ETCD, Pod

TLS_FLAGS = {
    ETCD: ("trusted-ca-file", "cert-file", "key-file"),
    APISERVER: ("client-ca-file", "tls-cert-file", "tls-private-key-file"),
}
PEER_TLS_FLAGS = ("peer-trusted-ca-file", "peer-cert-file", "peer-key-file")
ETCD_CLIENT_FLAGS = ("etcd-cafile", "etcd-certfile", "etcd-keyfile")
NODE_FLAGS = {
    *TLS_FLAGS[ETCD],
    *TLS_FLAGS[APISERVER],
    *PEER_TLS_FLAGS,
    *ETCD_CLIENT_FLAGS,
    "client-cert-auth",
    "etcd-servers",
    "kubeconfig",
}
"""The flags whose effect the node simulates, as opposed to the member."""


def startup_error(pod: Pod, read: pki.Read, *, has_data: bool) -> str:
    """Why a Pod's program exits at once, or "". `read` takes the paths in its container."""
    program = pod.command[0] if pod.command else ""
    if program != pod.name:
        return f"exec: {program!r}: executable file not found"
    try:
        if pod.name == ETCD:
            _check_etcd(pod, read, has_data=has_data)
        # The files are loaded only to raise `TlsError` if one is missing or invalid.
        if pod.name in TLS_FLAGS:
            pki.load(read, *map(pod.flag, TLS_FLAGS[pod.name]))
        else:
            pki.load_kubeconfig(read, pod.flag("kubeconfig"))
        for name, value in _original(pod).flags.items():
            if value.startswith(pki.KUBERNETES) and pod.flag(name):
                pki.require(read, pod.flag(name))
    except (UserError, pki.TlsError) as error:
        return str(error)
    return ""


def _check_etcd(pod: Pod, read: pki.Read, *, has_data: bool) -> None:
    given = setting_sources.from_command_line(etcd_flags.without_added(pod.command[1:]))
    settings = configuration.with_defaults(given.values())
    configuration.check_addresses(settings)
    _check_listeners(settings)
    pki.load(read, *map(pod.flag, PEER_TLS_FLAGS))
    if not has_data:
        configuration.check_cluster(settings)


def _check_listeners(settings: Settings) -> None:
    in_use = set()
    for urls, certificate in (
        (settings.listen_peer_urls, settings.peer_cert_file),
        (settings.listen_client_urls, settings.cert_file),
        (settings.listen_metrics_urls, settings.cert_file),
    ):
        for url in map(urlsplit, urls):
            if url.hostname not in (*LOCAL_HOSTS, "::", ADDRESS):
                raise UserError(f"listen tcp {url.netloc}: bind: cannot assign requested address")
            if url.netloc in in_use:
                raise UserError(f"listen tcp {url.netloc}: bind: address already in use")
            if url.scheme == "https" and not certificate:
                raise UserError(
                    f"cannot listen on TLS for {url.netloc}: KeyFile and CertFile are not presented"
                )
            in_use.add(url.netloc)


def member_flags(pod: Pod) -> dict[str, str]:
    """The flags of etcd that the member gets. The others describe the node, or are kubeadm's."""
    original = _original(pod).flags
    return {
        name: value
        for name, value in pod.flags.items()
        if name not in etcd_flags.ADDED
        and (name not in original or (name in startup.KNOBS and value != original[name]))
    }


def ignored_edits(pod: Pod) -> list[str]:
    """The changes of a Pod's image and flags that have no effect here."""
    original = _original(pod)
    edits = []
    if pod.image != original.image:
        edits.append("the image")
    for name in original.flags | pod.flags:
        is_simulated = name in NODE_FLAGS or (pod.name == ETCD and startup.is_simulated(name))
        has_effect = is_simulated and name not in etcd_flags.ADDED
        if pod.flag(name) != original.flag(name) and not has_effect:
            edits.append(f"--{name}")
    return edits


def _original(pod: Pod) -> Pod:
    return manifest.parse(manifest.original(pod.name))
