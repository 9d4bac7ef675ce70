"""What "etcd in one hour" prints outside its transcripts."""

import re

from tests.advice.printed import SPAN, blocks, section, span
from tests.waiting import wait_until

V3, V2 = "etcdctl", "ETCDCTL_API=2 etcdctl"


def start_alone(machine, flags=""):
    machine.open_terminal().start(f"etcd {flags}")
    client = machine.open_terminal()
    client.repeat("etcdctl endpoint health")
    return client


def test_the_listing_starts_three_members(machine):
    (listing,) = blocks("hour", "Deploying one member, and three")
    peers, program, flags = listing.partition("etcd ")
    for name, port in (("m1", 2379), ("m2", 2381), ("m3", 2383)):
        own = flags.replace("m1", name).replace("2379", str(port)).replace("2380", str(port + 1))
        machine.open_terminal().start(peers + program + own)
    client = machine.open_terminal()
    wait_until(lambda: client.repeat("etcdctl endpoint health --cluster").count("is healthy") == 3)
    status = client.run(span("hour", "Deploying one member, and three", "etcdctl endpoint status"))
    assert status.count("true") == 1


def test_each_command_of_the_table_does_its_task(machine):
    _, *rows = re.findall(
        r"^\| (.+) \| (.+) \| (.+) \|$", section("hour", "Everyday commands"), re.M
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
    assert f"quota is {quota / 2**30:g} GiB" in section("hour", "The limits")


def test_the_advice_for_a_full_database_makes_it_writable(machine):
    client = start_alone(machine, "--quota-backend-bytes 2000000")
    write = "head -c 200000 /dev/zero | etcdctl put k"
    wait_until(lambda: not client.succeeds(write))
    assert span("hour", "The limits", "database space") in client.output()
    revision = re.search(r'"revision":(\d+)', client.run("etcdctl get x -w json"))[1]
    client.run(f"etcdctl compaction --physical {revision}")
    client.run(span("hour", "The limits", "etcdctl defrag"))
    assert not client.succeeds(write)
    client.run(span("hour", "The limits", "etcdctl alarm"))
    assert client.succeeds(write)
