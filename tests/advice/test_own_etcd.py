"""A notebook's terminal beside the reader's own etcd, which has the printed ports."""

import json
import shlex
import sys
from base64 import b64decode

import pytest

RUN_CELL = """
import sys
from learnetcd_lessons.jupyter.real_members.members import Members
from learnetcd_lessons.jupyter.real_members.shell import Shell

members = Members(1)
members.start_all()
*_, output = Shell(members).run(open("cell", encoding="utf-8").read())
sys.stdout.buffer.write(output.encode())
"""
CELL = """
HOST=127.0.0.1 PORT=2379 ETCDCTL_COMMAND_TIMEOUT=60s ETCDCTL_DIAL_TIMEOUT=60s
env PATH=/usr/bin:/bin curl $ETCDCTL_ENDPOINTS/v3/kv/put -d '{"key": "Yw=="}'
unset ETCDCTL_ENDPOINTS && etcdctl put default 1
etcdctl --endpoints=$HOST:$PORT put expanded 1
etcdctl put note 'use --endpoints'
echo 10.0.0.1:2379 | xargs learnetcd etcdctl --endpoints=localhost:2379 put address
etcdctl put 键 值
etcdctl txn <<EOF

put document 1


EOF
PUT=http://$HOST:$PORT/v3/kv/put
curl -q $PUT -d '{"key": "YQ=="}' --next $PUT -d '{"key": "Yg=="}'
env PATH=/usr/bin:/bin curl $PUT -d '{"key": "ZA=="}'
PATH=$(dirname "$PYTHON"):$PATH
POST='import sys, urllib.request as r; r.urlopen(sys.argv[1], sys.argv[2].encode())'
python3 -I -c "$POST" $PUT '{"key": "ZQ=="}'
sh -c 'python3 -I -c "$POST" $PUT "$0"; etcdctl put nested localhost:2379' '{"key": "Zg=="}'
python3 - <<EOF
import grpc
put = grpc.insecure_channel("$HOST:$PORT").unary_unary("/etcdserverpb.KV/Put")
put(bytes([10, 1]) + b"g")
EOF
etcdctl put job 1 & wait
learnetcd ctl --endpoints=http://$HOST:4001 set /old 1
PATH=/usr/bin:/bin; etcdctl put path 1
m1$ ^C
m1$ ETCD_LISTEN_CLIENT_URLS=http://$HOST:$PORT etcd
PYTHONPATH= etcdctl --endpoints=$HOST:$PORT get --prefix '' -w json
"""


def decode(text):
    return b64decode(text).decode()


@pytest.mark.parametrize("version", ["3.4"])
def test_no_command_reaches_it_and_no_value_changes(machine):
    urls = "http://127.0.0.1:2379,http://127.0.0.1:4001"
    flags = f"--enable-v2 --listen-client-urls {urls} --advertise-client-urls {urls}"
    machine.open_terminal().start(f"etcd {flags}")
    reader = machine.open_terminal()
    reader.repeat("etcdctl endpoint health")
    (machine.folder / "cell").write_text(CELL, encoding="utf-8")

    ascii_locale = "LC_ALL=C PYTHONUTF8=0"
    python = shlex.quote(sys.executable)
    printed = reader.run(f"{ascii_locale} PYTHON={python} {python} -c {shlex.quote(RUN_CELL)}")

    pairs = json.loads(printed)["kvs"]
    assert {decode(pair["key"]): decode(pair.get("value", "")) for pair in pairs} == {
        **dict.fromkeys(["default", "expanded", "document", "path", "job"], "1"),
        **dict.fromkeys("abcdefg", ""),
        "nested": "localhost:2379",
        "note": "use --endpoints",
        "address": "10.0.0.1:2379",
        "键": "值",
    }
    assert reader.run("etcdctl get --prefix ''; ETCDCTL_API=2 etcdctl ls") == ""
