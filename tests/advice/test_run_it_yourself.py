"""The commands of "Run it yourself", typed as they are printed, with their own ports."""

import re
import sys
from itertools import takewhile
from pathlib import Path

from learnetcd.view_model.transcript_format import (
    OWN_TERMINAL,
    match_output,
    parse_steps,
    with_real_ids,
)
from learnetcd_lessons.content.transcripts import terminal_blocks
from learnetcd_lessons.content.unnumbered import RUN
from tests.advice.printed import SPAN, blocks, section
from tests.support.waiting import wait_until

V3, V2 = "etcdctl", "ETCDCTL_API=2 etcdctl"
LOG_LINE = re.compile(r'^\{"level":.*\n?', re.M)


def start_alone(machine, flags=""):
    machine.open_terminal().start(f"etcd {flags}")
    client = machine.open_terminal()
    client.repeat("etcdctl endpoint health")
    return client


class Reader:
    """Types the page's blocks, and after starting or killing a member, waits as a person does."""

    def __init__(self, machine, version):
        self.members = {name: machine.open_terminal() for name in ("m1", "m2", "m3", "m4")}
        self.client = machine.open_terminal()
        if version == "3.4":  # as the page says
            self.client.run('etcdutl() { etcdctl "$@"; }')
        self.ids = {}

    def type_blocks(self, server):
        for block in terminal_blocks(RUN.subfolder()):
            if block.server == server:
                self.type_steps(parse_steps(block.text))

    def type_steps(self, steps):
        for position, step in enumerate(steps):
            inputs = [*takewhile(lambda later: later.kind == "input", steps[position + 1 :])]
            if step.terminal != OWN_TERMINAL:
                self.type_for_member(self.members[step.terminal], step.text)
            elif step.kind == "command" and step.text != "^C":
                last = [step, *inputs][-1]
                self.check(step.text, inputs, last.output.get(OWN_TERMINAL, []))

    def type_for_member(self, terminal, text):
        if text == "^C":
            terminal.interrupt()
        elif text == "^\\":
            terminal.close()
            self.client.repeat("etcdctl --endpoints=127.0.0.1:2381 endpoint health")
        else:
            terminal.start(text)
            wait_until(lambda: "ready to serve client" in terminal.output(), terminal.output)

    def check(self, command, inputs, expected):
        def matched_ids():
            return match_output(expected, LOG_LINE.sub("", self.client.output()), self.ids, command)

        typed = with_real_ids(command, self.ids)
        if inputs:
            typed += " <<'END'\n" + "".join(f"{line.text}\n" for line in inputs) + "END"
        if command.startswith("etcdctl watch"):
            self.client.start(typed)
            wait_until(lambda: matched_ids() is not None, self.client.output)
            self.client.interrupt()
            return
        self.client.succeeds(typed)
        if "snapshot restore" in command:  # it only logs, and the next read shows that it worked
            return
        ids = matched_ids()
        assert ids is not None, f"{typed}\n{self.client.output()}"
        self.ids = ids


def test_one_member_prints_what_the_page_says(machine, version):
    reader = Reader(machine, version)
    reader.type_for_member(reader.members["m1"], "etcd")
    reader.type_blocks("alone")
    # The repair must leave room for the reader's own commands. defrag writes out what is pending.
    status = reader.client.run("etcdctl defrag; etcdctl endpoint status -w fields")
    assert round(int(re.search(r'"DBSize" : (\d+)', status)[1]) / 1e6) == 1


def test_three_members_print_what_the_page_says(machine, version):
    reader = Reader(machine, version)
    (listing,) = blocks("run", "Deploying one member, and three")
    peers, program, flags = listing.partition("etcd ")
    for name, port in (("m1", 2379), ("m2", 2381), ("m3", 2383)):
        own = flags.replace("m1", name).replace("2379", str(port)).replace("2380", str(port + 1))
        reader.members[name].start(peers + program + own)
    health = "etcdctl endpoint health --cluster"
    wait_until(lambda: reader.client.repeat(health).count("is healthy") == 3)
    reader.type_blocks("three")


def test_the_readers_own_watch_sees_the_put_and_the_program(machine, request):
    heading = "In your own terminal"
    start, watch, put = map(str.strip, blocks("run", heading))
    (program,) = re.findall(r"^```python\n(.*?)^```", section("run", heading), re.M | re.S)
    cluster, watcher, writer = (machine.open_terminal() for _ in range(3))
    for terminal in cluster, watcher, writer:
        terminal.run(f"PATH={Path(sys.executable).parent}:$PATH")
    cluster.start(start)
    request.addfinalizer(cluster.interrupt)  # closing its terminal would leave the members running
    wait_until(lambda: "ready:" in cluster.output(), cluster.output)
    watcher.start(watch)
    wait_until(lambda: writer.run(put) and "red" in watcher.output(), watcher.output)
    printed = [writer.run(f"python - <<'END'\n{program}END").strip() for _ in range(2)]
    assert printed == ["painted", "not red"]
    wait_until(lambda: watcher.output().split()[-3:] == ["PUT", "color", "blue"], watcher.output)


def test_each_command_of_the_table_does_its_task(machine):
    _, *rows = re.findall(
        r"^\| (.+) \| (.+) \| (.+) \|$", section("v2", "v2 and v3 commands (chapter 1)"), re.M
    )
    v3 = {task: SPAN.findall(cell) for task, cell, _ in rows}
    v2 = {task: SPAN.findall(cell) for task, _, cell in rows}
    client = start_alone(machine, "--enable-v2")

    for task, value in (("create if absent", 1), ("compare and swap", 2)):
        txn, condition = v3.pop(task)
        typed = rf"printf '{condition}\n\nput /k {value}\n\n\n' | {V3} {txn}"
        assert [client.run(typed).split()[0] for _ in range(2)] == ["SUCCESS", "FAILURE"]
        (command,) = v2.pop(task)
        assert [client.succeeds(f"{V2} {command}") for _ in range(2)] == [True, False]

    grant, put = v3.pop("expire")
    lease = client.run(f"{V3} {grant}").split()[1]
    client.run(f"{V3} {put.replace('ID', lease)}")
    assert "/k" in client.run(f"{V3} lease timetolive {lease} --keys")
    assert "TTL: 0" not in client.run(f"{V2} -o extended {v2.pop('expire')[0]}")

    check_plain_commands(machine, client, V3, v3)
    check_plain_commands(machine, client, V2, v2)
    client.run("test -s FILE; test -d COPY/member/wal")


def check_plain_commands(machine, client, program, table):
    write, list_, delete, watch, back_up = (f"{program} {command}" for (command,) in table.values())
    client.run(write.replace("/k", "/dir/k"))
    assert client.run(list_).split() == ["/dir/k"]
    watcher = machine.open_terminal()
    watcher.start(watch.replace("COMMAND", "echo notified"))
    wait_until(lambda: client.run(write) and "notified" in watcher.output(), watcher.output)
    assert client.succeeds(f"{program} get /k | grep -x 1")
    client.run(delete)
    assert not client.succeeds(f"{program} get /k | grep -x 1")
    client.run(back_up.replace("DIR", "default.etcd"))


def test_the_default_quota_is_as_stated(machine):
    metrics = start_alone(machine).run("curl -s http://127.0.0.1:2379/metrics")
    quota = float(re.search(r"^etcd_server_quota_backend_bytes (.+)", metrics, re.M)[1])
    assert f"the database {quota / 2**30:g} GiB" in section("run", "The limits")
