"""Three processes of the tiny edition on free ports."""

import json
import re
import subprocess
import sys
from http.client import HTTPConnection
from pathlib import Path

from tests.support.processes import free_ports, url_of
from tests.support.waiting import TIMEOUT_S, wait_until

TINY = (sys.executable, "-m", "learnetcd.tiny")


def request(port, method, target, body=None, timeout=TIMEOUT_S, headers=None):
    """Return the status and the JSON body."""
    connection = HTTPConnection("127.0.0.1", port, timeout=timeout)
    try:
        connection.request(method, target, body, headers or {})
        response = connection.getresponse()
        return response.status, json.loads(response.read() or "null")
    finally:
        connection.close()


class TinyMember:
    def __init__(self, folder: Path, name: str):
        self.name, self.data, self.log = name, folder / name, folder / f"{name}.log"
        self.port, self.peer_port = free_ports(2)
        self.url, self.peer_url = url_of(self.port), url_of(self.peer_port)
        self.process = None

    def start(self, cluster: str, *options: str, program=TINY):
        flags = [f"--name={self.name}", f"--data-dir={self.data}", f"--initial-cluster={cluster}"]
        command = [*program, *flags, f"--listen-client-urls={self.url}", "--trace", *options]
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(command, stdout=log, stderr=log)

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    close = kill

    def output(self) -> str:
        return self.log.read_text()

    def request(self, method, key, body=None, timeout=TIMEOUT_S):
        return request(self.port, method, f"/v2/keys{key}", body, timeout)

    def members(self):
        return request(self.port, "GET", "/v2/members")[1]["members"]

    def put(self, key, value):
        """Retry after a timeout: a busy machine can cause an election."""
        wait_until(lambda: self.request("PUT", key, f"value={value}")[0] < 300)

    def wait_until_listening(self):
        wait_until(lambda: "serves clients" in self.output() or self.process.poll() is not None)
        assert self.process.poll() is None, self.output()

    def wait_until_serving(self):
        self.wait_until_listening()
        wait_until(lambda: self.request("GET", "/absent?quorum=true")[0] == 404)


class TinyCluster:
    def __init__(self, folder: Path, size: int = 3, options=()):
        self.options = options
        self.members = [TinyMember(folder, f"m{number + 1}") for number in range(size)]
        self.flag = ",".join(f"{member.name}={member.peer_url}" for member in self.members)

    def __enter__(self):
        try:
            self.start(*self.members)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for member in self.members:
            member.kill()

    def start(self, *members: TinyMember):
        for member in members:
            member.start(self.flag, *self.options)
        for member in members:
            member.wait_until_serving()

    def wait_until_published(self):
        """Wait until every member knows that every other has started."""
        for member in self.members:
            wait_until(lambda one=member: all(each["name"] for each in one.members()))

    def leader(self) -> TinyMember:
        """The member that won the latest election."""

        def last_win(member):
            return max(
                map(int, re.findall(r"term (\d+): becomes leader", member.output())), default=0
            )

        return max(self.members, key=last_win)
