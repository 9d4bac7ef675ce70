"""No option of a program that needs the cluster is accepted and then ignored.

The options come from the programs' own tables, so a new one fails here until it has a line.
"""

import re

import pytest

from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL, ETCDUTL
from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.prompt.cluster import etcdctl_lines, kubectl
from learnetcd.stepping.prompt.shell.arguments import OPTIONS
from learnetcd.stepping.session.session import Session

NEED_A_MEMBER = ("curl", "journalctl")
NEED_A_NODE = ("crictl logs", "crictl ps", "sed")
"""The tests in tests/stepping/prompt/kubeadm have a line for each of their options."""
RESTORE = "etcdutl snapshot restore b.db"
PEER = "http://127.0.0.1:2380"
LINES = rf"""
etcdctl get a <--endpoints=S7> <--write-out=json> <--hex> <--debug> <--explain> <--user=u:p>
etcdctl get a <--password=p> <--cacert=f> <--cert=f> <--key=f> <--insecure-transport=false>
etcdctl get a <--insecure-skip-tls-verify> <--keepalive-time=1s> <--keepalive-timeout=1s>
etcdctl get a <--max-request-bytes=1> <--max-recv-bytes=1> <--command-timeout=1ms>
etcdctl get a <--discovery-srv=x> <--discovery-srv-name=x> <--insecure-discovery>
put a 3 <--lease=99> <--prev-kv> <--ignore-value>
put new 1 <--ignore-lease>
get a <--prefix> <--from-key> <--rev=2> <--keys-only> <--print-value-only> <--count-only>
get a --prefix <--limit=1> <--order=DESCEND> <--sort-by=VALUE> <--min-create-rev=3>
get a --prefix <--max-create-rev=2> <--min-mod-rev=4> <--max-mod-rev=3>
put a 9; get a <--snapshot=b.db>
crash S1; crash S2; get a <--consistency=s>
kubectl run p --image=i; get /registry --prefix <--decode>
del a <--prefix> <--from-key> <--prev-kv>
del a b <--range>
printf '\n\n\n' | txn <--interactive>
watch a <--prefix> <--rev=2> <--prev-kv> <--interactive> <--progress-notify> & put a 5; put ab 5
watch /registry --prefix <--decode> & kubectl run p --image=i
lease timetolive $(lease grant 9 | cut -d' ' -f2) <--keys>
lease keep-alive $(lease grant 9 | cut -d' ' -f2) <--once>
lock x <--ttl=7> & lease timetolive $(lease list | tail -1)
elect x <--listen>
crash S1; crash S2; member list <--consistency=s>
member add S4 --peer-urls=http://127.0.0.1:2386 <--learner>; member list
member add S4 <--peer-urls=http://127.0.0.1:2386>
member update 2 <--peer-urls=http://127.0.0.1:2382>
endpoint health --endpoints=S1 <--cluster>
endpoint status --endpoints=S1 <--cluster>
endpoint hashkv --endpoints=S1 <--cluster> <--rev=2>
defrag --endpoints=S1 <--cluster> <--data-dir=S1.etcd>
etcdutl hashkv b.db <--rev=2> <--write-out=json>
{RESTORE} <--data-dir=d> <--wal-dir=w> <--name=n> <--initial-cluster=n={PEER}>
{RESTORE} <--initial-advertise-peer-urls=http://h:1> <--initial-memory-map-size=1>
{RESTORE} <--bump-revision=9> <--mark-compacted>
etcdutl snapshot restore S1.etcd/member/snap/db <--skip-hash-check>
{RESTORE} <--initial-cluster-token=t>; restart S1 --data-dir default.etcd; logs S1 | grep cluster
kubectl run p --image=i; kubectl get pods <--output=name> <--all-namespaces> <--no-headers>
kubectl get pods <--namespace=other>
kubectl run p <--image=i>
kubectl create deploy d <--image=i>
kubectl create deploy d --image=i <--replicas=2>; kubectl get deploy
kubectl create deploy d --image=i; kubectl scale deploy d <--replicas=2>
kubectl create deploy d --image=i; kubectl scale deploy d --replicas=2 <--resource-version=1>
curl S1/version <-i> <-v> <-k> <-XPUT>
curl S7/health <-s>
curl -s S7/health <-S>
crash S1; crash S2; curl S3/health <-f> <-m0.1>
sleep 2; journalctl <-S-1s> <-f> <-n1> <-pwarning> <-r> <-uS1>
kubectl replace <--filename=web.yaml>
restart S1; restart S2; journalctl <--no-pager>
""".strip().split("\n")
"""In each line, any one of the options in angle brackets changes what is printed."""
ALWAYS_SO = {
    "compaction --physical": "a simulated compaction is complete when it responds",
    "etcdctl --dial-timeout": "the real one connects in the background, and does not wait either",
    "curl -L": "no page redirects",
    "journalctl -b": "the host has booted once",
    "journalctl -e": "the screen shows the end",
    "journalctl -l": "no line is shortened",
    "journalctl -x": "the catalog explains none of etcd's messages",
}
OPTION = r" <(-[^>]*)>"


@pytest.fixture(scope="module")
def printed():
    session = Session.open()
    Prompt(session).run("put a 1; put ab 0; put a 2; snapshot save b.db")
    recording = session.recording()

    def run(line):
        opened = Session.of(recording)
        opened.seek(len(recording.decisions))
        return [text for _, text, _ in Prompt(opened).run(line)[1:]]

    return run


@pytest.mark.parametrize("line", LINES)
def test_an_option_changes_what_is_printed(printed, line):
    plain = printed(re.sub(OPTION, "", line))
    for option in re.findall(OPTION, line):
        typed = re.sub(OPTION, "", line.replace(f"<{option}>", option))
        assert printed(typed) != plain, typed


def test_each_option_has_such_a_line():
    flags = {(name, flag) for name, own in kubectl.FLAGS.items() for flag in own}
    for program in (ETCDCTL, ETCDUTL):
        flags |= {(program.name, flag) for flag in program.flags}
        flags |= {(verb.name, flag) for verb in program.verbs for flag in verb.flags}
    options = {(name, flag.name) for name, flag in flags}
    for name in NEED_A_MEMBER:
        options |= {(name, re.split("[,:]", option)[0]) for option in OPTIONS[name].split()}
    assert not {
        (name, option)
        for name, option in options
        if name.split()[0] not in etcdctl_lines.REAL_VERBS
        and not any(re.search(f"{name} --?{option}$", known) for known in ALWAYS_SO)
        and not any(re.search(f"{name} [^;]*<--?{option}", line) for line in LINES)
    }


def test_a_priority_selects_the_lines_that_are_at_least_as_urgent(printed):
    def levels(priority):
        return "".join(printed(f"crash S3; sleep 1; logs -p {priority} | cut -d' ' -f5 | sort -u"))

    assert [levels(name) for name in ("info", "6", "warning", "emerg")] == ["IW", "IW", "W", ""]


def test_a_followed_log_prints_later_lines_until_it_is_stopped():
    prompt = Prompt(Session.open())
    prompt.run("sleep 1\nAnn$ journalctl -fu etcd@S2 | grep signal")
    assert "received signal" in prompt.run("stop S2")[-1].text
    prompt.run("Ann$ ^C")
    assert prompt.run("jobs")[1:] == ()
