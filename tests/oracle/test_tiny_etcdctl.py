"""One configuration starts three members of etcd or of the tiny edition, and etcdctl can't tell."""

import re
import shlex
import subprocess
from contextlib import closing, suppress
from difflib import unified_diff

from tests.oracle.test_prompt import TIME_LIMIT_S, has_lines, wait_for
from tests.support.openers import OPENER
from tests.support.processes import PATIENT_V2, REAL, environment, free_ports, url_of
from tests.support.waiting import TIMEOUT_S, wait_until
from tests.tiny.cluster import TINY

GONE = wait_for("! ctl get {} > /dev/null 2>&1")
INDEX = "ctl -o extended get {} | sed -n 's/^Modified-Index: //p'"


def watching(arguments, lines):
    """A watch that began before the last write, and that would go on if nobody stopped it."""
    start = f": > events; etcdctl $flags {arguments} > events &"
    return f"{start} {wait_for(has_lines('events', lines))}; kill $!; cat events"


def ringing(arguments):
    """A watch for the next change. Write until it has begun, and has seen one."""
    start = f": > events; etcdctl $flags {arguments} > events &"
    ring = "until [ -s events ]; do ctl set /bell ding > /dev/null; done"
    return f"{start} {ring}; kill $! 2> /dev/null; head -1 events"


# Without a flag before it, this etcdctl looks for the key of `exec-watch` after the command.
KEYS = f"""
ctl set /farm/barn "red roof"
ctl get /farm/barn; ctl get --sort /farm/barn; ctl get --quorum farm/barn
ctl -o extended get /farm/barn
ctl get /farm/silo
ctl get /farm
ctl get /farm/barn/loft
ctl set /farm/barn/loft hay
ctl set /farm flat
ctl set --swap-with-value "red roof" /farm/barn tin
ctl set --swap-with-value "red roof" /farm/barn slate
ctl set --swap-with-index $({INDEX.format("/farm/barn")}) /farm/barn thatch
ctl mk /farm/barn again
ctl mk /farm/well deep; ctl mk --ttl 900 /farm/pond shallow
ctl update /farm/well dry; ctl update --ttl 900 /farm/well wet
ctl update /farm/silo full
ctl mkdir field; ctl mkdir --ttl 900 meadow
ctl mkdir field
ctl setdir orchard; ctl setdir --ttl 900 vineyard
ctl setdir orchard
ctl updatedir --ttl 900 field; ctl updatedir field
ctl updatedir swamp
ctl mk --in-order /chores milk; ctl mk --in-order /chores plow; ctl ls --sort /chores
ctl get $(ctl ls --sort /chores | head -1)
ctl set /farm/_cellar wine; ctl ls --sort; ctl ls farm | sort
ctl ls --sort --recursive -p /
ctl ls /swamp
ctl rm /farm/silo
ctl rm /farm
ctl rm --with-value dry /farm/well
ctl rm --with-value wet /farm/well
ctl rm --with-index $({INDEX.format("/farm/pond")}) /farm/pond
ctl rm --dir orchard; ctl rmdir vineyard
ctl rmdir /farm
ctl rm --dir /farm
ctl rm /farm/barn; ctl rm --recursive /farm; ctl ls --sort
ctl set /dew wet --ttl 1; {GONE.format("/dew")}; ctl get /dew
ctl set /fog/bank thick; ctl updatedir --ttl 1 /fog; {GONE.format("/fog/bank")}; ctl ls /fog
ctl set /yard/gate shut; since=$({INDEX.format("/yard/gate")}); ctl update /yard/gate open
ctl watch --after-index $since /yard/gate
ctl watch --after-index $since --recursive /
ctl mkdir /yard/shed; ctl set /yard/gate ajar
{watching("watch --forever --recursive --after-index $since /yard", 4)}
{watching("exec-watch --after-index $since --recursive / -- printenv ETCD_WATCH_KEY", 2)}
{ringing("watch /bell")}
{ringing("exec-watch -- printenv ETCD_WATCH_VALUE /bell")}
""".strip().splitlines()

QUEUED = wait_for('[ "$(etcdctl get --prefix --keys-only {}/ | grep -c /)" = 2 ]')
V3 = f"""
etcdctl put b 1; etcdctl put c 0; etcdctl put a 2; etcdctl get a z --sort-by=CREATE
etcdctl get a z --sort-by=VALUE --order=DESCEND --limit=2 -w fields | grep 'Key\\|More\\|Count'
etcdctl lock pump echo pumping
etcdctl lock pump > first & holder=$!; {wait_for(has_lines("first", 1))}
etcdctl lock pump echo next > second & {QUEUED.format("pump")}; cat second
kill $holder; wait; cat second
etcdctl elect mayor ann > first & holder=$!; {wait_for(has_lines("first", 2))}
etcdctl elect mayor bob > second & {QUEUED.format("mayor")}; tail -qn1 first second
kill $holder; {wait_for(has_lines("second", 2))}; tail -1 second; kill $!; wait
etcdctl snapshot save copy.db 2> /dev/null
etcdctl member list | cut -d, -f2- | sort
etcdctl endpoint status --cluster | cut -d, -f5 | sort
etcdctl endpoint status --cluster | cut -d, -f1,2 | grep -c "$(etcdctl member list | cut -d, -f1)"
etcdctl member remove 7
etcdctl member add twin --peer-urls=$PEER_URL 2>&1 | tail -1
""".strip().splitlines()


class Site:
    """The members of one program, configured only by variables."""

    def __init__(self, program, folder):
        self.program, self.folder, self.processes = program, folder, {}
        folder.mkdir()
        ports = iter(free_ports(12))
        names = "north", "south", "west", "east"
        self.urls = {name: [url_of(next(ports)) for _ in range(3)] for name in names}
        self.url = self.urls["north"][0]

    def start(self, name, variables):
        *clients, peer = self.urls[name]
        own = {
            "ETCD_DATA_DIR": f"{self.folder / name}/",
            "ETCD_LISTEN_PEER_URLS": peer,
            "ETCD_LISTEN_CLIENT_URLS": ",".join(clients),
            "ETCD_INITIAL_ADVERTISE_PEER_URLS": peer,
            "ETCD_ADVERTISE_CLIENT_URLS": ",".join(clients),
            "ETCD_ELECTION_TIMEOUT": "4000",
            "ETCD_PROXY": "off",
            "ETCD_CERT_FILE": "",
            "ETCD_CLIENT_CERT_AUTH": "false",
        }
        with (self.folder / f"{name}.log").open("wb") as log:
            self.processes[name] = subprocess.Popen(
                self.program, env=environment() | own | variables, stdout=log, stderr=log
            )

    def start_three(self):
        names = list(self.urls)[:3]
        cluster = {
            "ETCD_INITIAL_CLUSTER": ",".join(f"{name}={self.urls[name][2]}" for name in names),
            "ETCD_INITIAL_CLUSTER_TOKEN": "valley",
            "ETCD_INITIAL_CLUSTER_STATE": "new",
        }
        for name in names:
            self.start(name, cluster | {"ETCD_NAME": name})
        self.health(3)
        # etcd keeps its cluster's version in the store, which would shift the indexes.
        if self.program == REAL:
            wait_until(lambda: b'"etcdcluster":"3.4' in OPENER.open(f"{self.url}/version").read())

    def kill(self, name):
        self.processes[name].kill()
        self.processes[name].wait()

    def close(self):
        for name in self.processes:
            self.kill(name)

    def run(self, *lines, api="2"):
        """Run commands at one member, so that a read sees the write before it."""
        variables = {"ETCDCTL_API": api, "ETCDCTL_ENDPOINTS": self.url}
        variables |= {
            "flags": f"--no-sync {' '.join(PATIENT_V2)}",
            "PEER_URL": self.urls["west"][2],
        }
        if api == "3":
            variables["ETCDCTL_COMMAND_TIMEOUT"] = f"{TIMEOUT_S}s"
            variables["ETCDCTL_DIAL_TIMEOUT"] = f"{TIMEOUT_S}s"
        script = ['ctl() { etcdctl $flags "$@"; }']
        script += [f"{line}\necho status $?" for line in lines]
        with (self.folder / "output").open("w") as file:
            # `timeout` ends the background jobs too.
            subprocess.run(
                ["timeout", "-s", "KILL", str(TIME_LIMIT_S), "bash", "-c", "\n".join(script)],
                env=environment() | variables,
                cwd=self.folder,
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=file,
                check=True,
            )
        return (self.folder / "output").read_text()

    def run_until(self, is_ready, line, api="2"):
        """Repeat a command that fails while the members are still finding each other."""
        return wait_until(lambda: is_ready(text := self.run(line, api=api)) and text)

    def health(self, count):
        text = self.run_until(lambda text: text.count("got healthy") == count, "ctl cluster-health")
        return sorted(self.anonymous(text))

    def change(self, line, api):
        return self.run_until(lambda text: text.endswith("status 0\n"), line, api)

    def id_of(self, name):
        return re.search(
            rf"^(\w+).*peerURLs={self.urls[name][2]}", self.run("ctl member list"), re.M
        )[1]

    def anonymous(self, text):
        """Remove what differs between any two clusters: ports, IDs, and who leads."""
        for name, urls in self.urls.items():
            for number, url in enumerate(urls):
                text = text.replace(url.removeprefix("http://"), f"{name}{number}")
        text = re.sub(r'(?<=CLUSTER=").*(?=")', lambda m: ",".join(sorted(m[0].split(","))), text)
        text = re.sub(r"((?:[Mm]ember|ID|cluster) +|^)[0-9a-f]{6,16}\b", "ID", text, flags=re.M)
        return re.sub(r"isLeader=\w+", "", text).splitlines()

    def keys(self):
        """Count indexes from the first write. etcd has also stored its members."""
        base = int(OPENER.open(f"{self.url}/v2/keys/?quorum=true").headers["X-Etcd-Index"])
        index = r"(?<=\[)\d+(?=\])|(?<=Index: )\d+|\d{20}"
        return re.sub(index, lambda m: str(int(m[0]) - base), self.run(*KEYS)).splitlines()

    def grow_and_shrink(self):
        added = self.change(f"ctl member add east {self.urls['east'][2]}", "2")
        lines = self.anonymous(added) + sorted(self.anonymous(self.run("ctl member list")))
        printed = (line for line in added.splitlines() if line.startswith("ETCD_"))
        self.start("east", dict(shlex.split(line)[0].split("=", 1) for line in printed))
        lines += self.health(4)
        wait_until(lambda: "ajar" in self.read("east", "/yard/gate"))
        lines += self.anonymous(self.change(f"ctl member remove {self.id_of('east')}", "2"))
        self.processes["east"].wait(TIMEOUT_S)
        add = f"etcdctl member add east --peer-urls={self.urls['east'][2]} 2> /dev/null"
        lines += self.anonymous(self.change(add, "3"))
        lines += self.anonymous(self.change(f"etcdctl member remove {self.id_of('east')}", "3"))
        return lines + sorted(self.anonymous(self.run("ctl member list")))

    def read(self, name, key):
        with suppress(OSError), OPENER.open(f"{self.urls[name][1]}/v2/keys{key}") as response:
            return response.read().decode()
        return ""


def transcript(program, folder):
    with closing(Site(program, folder)) as site:
        site.start_three()
        lines = site.keys() + site.grow_and_shrink()
        v3 = site.run(*V3, api="3").splitlines()
        lines += site.anonymous("\n".join(line for line in v3 if not line.startswith('{"level"')))
        site.kill("south")
        return lines + site.health(2)


def test_etcdctl_prints_the_same_for_three_tiny_members_as_for_etcd(folder):
    expected = transcript(REAL, folder / "etcd")
    assert {"cluster is degraded", "Snapshot saved at copy.db", "bob", "ding"} <= set(expected)
    actual = transcript((*TINY, "--v3"), folder / "tiny")
    assert actual == expected, "\n".join(unified_diff(expected, actual))
