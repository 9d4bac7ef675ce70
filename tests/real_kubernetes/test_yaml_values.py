"""The values that our YAML loader is tested with are those that kubectl reads."""

import json
import subprocess

from tests.support.processes import environment, free_ports
from tests.support.waiting import TIMEOUT_S
from tests.util.test_yaml_files import VALUES


def test_kubectl_reads_the_same_values(tmp_path):
    lines = ["apiVersion: example.org/v1", "kind: Values", "metadata: {name: a}"]
    lines += [f"value{number}: {text}" for number, text in enumerate(VALUES)]
    (unused_port,) = free_ports(1)
    server = f"--server=http://127.0.0.1:{unused_port}"
    printed = subprocess.check_output(
        ["kubectl", server, "label", "--local", "--filename=-", "--output=json", "a=b"],
        input="\n".join(lines).encode(),
        env=environment() | {"HOME": str(tmp_path)},
        timeout=TIMEOUT_S,
    )
    read = json.loads(printed)
    assert {text: read[f"value{number}"] for number, text in enumerate(VALUES)} == VALUES
