"""One script, typed at the prompt and run by bash with the real etcdctl and etcd: same output."""

import re
import subprocess
from difflib import unified_diff

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session
from tests.support.processes import REAL, Process, environment

TIME_LIMIT_S = 180


def wait_for(condition):
    return f"until {condition}; do sleep 0.1; done"


def has_lines(file, count):
    return f'[ "$(cat {file} | wc -l)" -ge {count} ]'


COMMANDS = (
    "etcdctl put web a; etcdctl put web a,b --prev-kv; echo blue | etcdctl put color",
    "etcdctl get web --rev=2; etcdctl get '' --from-key --keys-only",
    "etcdctl get a z --limit=1 --order=DESCEND --hex",
    "etcdctl get web -w json; etcdctl get web -w fields; etcdctl get web -w table",
    "etcdctl get web --rev=99; echo $?; etcdctl put x 1 --lease=7; etcdctl get; echo $?",
    "etcdctl del color --prev-kv; etcdctl del --prefix nothing -w json",
    "printf '%s\\n' 'mod(\"web\") = \"3\"' '' 'put web c' '' 'get web' '' > add",
    "etcdctl txn < add; cat add | etcdctl txn -i; etcdctl txn -w json < add",
    'etcdctl txn <<EOF\nvalue("web") = "c"\n\ndel nothing\nget web\n\n\nEOF',
    "touch events; etcdctl watch --rev=3 --prev-kv web > events &",
    f"etcdctl del web; {wait_for(has_lines('events', 15))}; kill $!; cat events",
    "etcdctl compaction 4; etcdctl compaction 4; etcdctl get web --rev=3",
    "etcdctl watch --rev=3 web; echo $?",
    "id=$(etcdctl lease grant 600 | cut -d' ' -f2); etcdctl put --lease=$id oak 1",
    "etcdctl lease list; etcdctl lease timetolive --keys $id; etcdctl lease keep-alive --once $id",
    "touch renewals; etcdctl lease keep-alive $id > renewals &",
    f"{wait_for(has_lines('renewals', 1))}; kill $!; cat renewals",
    "etcdctl lease revoke $id; etcdctl get oak; etcdctl lease timetolive $id",
    "etcdctl lease revoke $id",
    "etcdctl lock shop -- sh -c 'echo $ETCD_LOCK_KEY $ETCD_LOCK_REV'",
    "touch held; etcdctl lock shop > held &",
    f"{wait_for(has_lines('held', 2))}; kill $!; wait $!; cat held; etcdctl get --prefix shop",
    "touch won seen; etcdctl elect main oak > won &",
    f"leader=$!; {wait_for(has_lines('won', 2))}; etcdctl elect -l main > seen &",
    f"{wait_for(has_lines('seen', 2))}; kill $! $leader; wait $leader; cat won seen",
    "etcdctl alarm list; etcdctl alarm disarm; etcdctl defrag",
    "etcdctl member list; etcdctl member remove 77; etcdctl move-leader 77",
    "etcdctl member add m2 --learner --peer-urls=http://127.0.0.1:1 | grep -v _CLUSTER=",
    "etcdctl member list -w table | grep -c true",
    "etcdctl endpoint health",
    "etcdctl endpoint status -w fields | grep -e IsLearner -e Errors -e Endpoint",
)

VARYING = {
    r'(?m)^\{"level".*\n': "",  # the log of Go's client
    r"127\.0\.0\.1:\d+": "ADDRESS",
    r"(?m)\.? took.*$": "",
    r"remaining\(\d+s\)": "remaining",
    r'("(cluster_id|member_id|raft_term|ClusterID|MemberID|RaftTerm)" ?: ?)\d+': r"\1N",
    r"(?m)(^|lease )[0-9a-f]{16}\b": r"\1ID",
    r"(shop|main)/[0-9a-f]+": r"\1/ID",
    r"(Member|cluster) +[0-9a-f]+\b": r"\1 ID",
    r"(?m)^\w+, started, \w+": "ID, started, NAME",
    r"added as learner to": "added to",
}
"""IDs, addresses and times, and what etcdctl 3.6 adds to `defrag` and `member add --learner`."""


def normalize(text):
    for pattern, replacement in VARYING.items():
        text = re.sub(pattern, replacement, text)
    return text.splitlines()


def test_the_prompt_prints_what_the_real_etcdctl_prints(tmp_path):
    script = [line for number, line in enumerate(COMMANDS) for line in (f"echo @{number}", line)]
    server = Process(REAL, tmp_path / "data", name="n1")
    try:
        server.wait_until_serving()
        with (tmp_path / "output").open("w") as output:
            # `timeout` ends the background jobs too.
            subprocess.run(
                ["timeout", "-s", "KILL", str(TIME_LIMIT_S), "bash", "-c", "\n".join(script)],
                env=environment() | {"ETCDCTL_API": "3", "ETCDCTL_ENDPOINTS": server.url},
                cwd=tmp_path,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                timeout=TIME_LIMIT_S + 10,
                check=True,
            )
    finally:
        server.kill()

    lines = Prompt(Session.open(members=1)).run("\n".join(script))
    printed = "".join(f"{line.text}\n" for line in lines if line.kind in ("output", "error"))
    expected = normalize((tmp_path / "output").read_text())
    assert normalize(printed) == expected, "\n".join(unified_diff(expected, normalize(printed)))
