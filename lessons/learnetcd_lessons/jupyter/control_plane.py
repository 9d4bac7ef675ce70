"""A simulated etcd with an API server, for the cells of "etcd in one hour"."""

from learnetcd import Cluster, RequestError

PEER_URLS = {
    "S1": "http://127.0.0.1:2380",
    "S2": "http://127.0.0.1:2382",
    "S3": "http://127.0.0.1:2384",
}


class ControlPlane:
    """Three simulated members, which take `kubectl` and `etcdctl` commands."""

    def __init__(self) -> None:
        """Start the members, with S1 as their leader."""
        self.cluster = Cluster(len(PEER_URLS), seed=1, profile="etcd-3.5")
        self.cluster["S1"].campaign()

    def run(self, commands: str) -> None:
        """Run each line, and print it with its output."""
        for command in map(str.strip, commands.splitlines()):
            if not command or command.startswith("#"):
                continue
            print("$", command)
            try:
                output = self.cluster.act(command)
            except RequestError as error:
                output = error
            if output:
                print(str(output).rstrip())

    def restore(self, backup: str) -> None:
        """Stop all members, give each a new data directory from a backup, and start them."""
        names = " ".join(PEER_URLS)
        peers = ",".join(f"{name}={url}" for name, url in PEER_URLS.items())
        self.cluster.act(f"stop {names}")
        for name, url in PEER_URLS.items():
            self.cluster.act(f"mv {name}.etcd {name}.before-{self.cluster.now_ms}")
            self.cluster.act(
                f"etcdutl snapshot restore {backup} --name {name}"
                f" --initial-advertise-peer-urls {url} --initial-cluster {peers}"
                f" --initial-cluster-token restore-{self.cluster.now_ms}"
                " --bump-revision 1000000000 --mark-compacted"
            )
        self.cluster.act(f"start {names}")
        self.cluster.wait_for_leader()
        print(f"(All three members have been restored from {backup}.)")
