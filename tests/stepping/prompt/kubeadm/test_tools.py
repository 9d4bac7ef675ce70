"""The node's manifests, its editor, its `sed` compared with the real one, and its options."""

import re
import shlex
import subprocess
from random import Random

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.prompt.kubeadm import manifest, sed
from learnetcd.stepping.prompt.kubeadm.editing import OpenFile
from learnetcd.stepping.prompt.shell.arguments import OPTIONS
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage.incidents.incident import incident_view
from learnetcd.util.shell.syntax import UnsupportedError
from tests.stepping.prompt.kubeadm.repairs import (
    BACKUP,
    BUMP,
    CERTIFICATES,
    ETCD,
    MANIFESTS,
    RESTORE,
    TLS,
    play,
)
from tests.stepping.prompt.shell.test_options import NEED_A_NODE
from tests.support.waiting import TIMEOUT_S

TEXT = manifest.original("etcd")
OPTION_LINES = [
    "crictl ps <-a> <--name=etcd> <-q>",
    "crictl logs $(crictl ps -q --name etcd) <--tail=1>",
    "echo aa > f; sed s/a+/b/ f <-E> <-n> <-i>",
    "echo aa > f; sed <-e> s/a/b/ -e s/a/c/ f",
]


@pytest.fixture(scope="module")
def printed():
    session = Session.open(CERTIFICATES)
    prompt = Prompt(session)
    prompt.run("true")
    step = session.history.timeline.step

    def run(line):
        session.seek(step)
        return "".join(f"{one.text}\n" for one in prompt.run(line) if one.kind == "output")

    return run


def mistyped(random):
    """etcd's manifest after a few slips of the hand."""
    lines = TEXT.splitlines()
    for _ in range(random.randint(1, 2)):
        line = lines[number := random.randrange(len(lines))]
        slips = [line[1:], f" {line}", f"  {line}", f"#{line}", f"\t{line}", line.replace(":", "")]
        slips += [line.replace(": ", ":"), line.replace("- ", "-"), f"{line} # a\\&'"]
        lines[number : number + 1] = random.choice([[], [line, line], *([one] for one in slips)])
    return "\n".join(lines) + "\n"


def test_a_manifest_may_use_flow_style_and_end_with_a_separator():
    assert manifest.parse(f"---\n{TEXT}---\n") == manifest.parse(TEXT)
    text = TEXT.replace("    image:", '    args: ["--initial-cluster=a=u,b=v"]\n    image:')
    assert manifest.parse(text).flag("initial-cluster") == "a=u,b=v"


@pytest.mark.parametrize(
    "text",
    ["", "a", "[" * 99, "a: &a [*a]", "a: 2020-13-45", "\0", TEXT.replace("- etcd", "- 5")],
    ids=range(7),
)
def test_a_text_that_is_no_pod_is_rejected(text):
    with pytest.raises(manifest.ManifestError):
        manifest.parse(text)


def test_saving_types_a_command_that_writes_exactly_the_new_text(printed):
    random = Random(2)
    for text in (*(mistyped(random) for _ in range(12)), f"a\n\n{TEXT}\nb\n", "a\n", ""):
        command = OpenFile(0, "f", TEXT).command(text)
        assert printed(f"cp {ETCD} f; {command or 'true'}; cat f") == text.expandtabs(), command
    assert printed(OpenFile(0, "new", "").command("a 'b'\n") + "; cat new") == "a 'b'\n"


@pytest.mark.outside
@pytest.mark.parametrize(
    "arguments",
    [
        r"'s/\/var\/lib\/etcd/[&]/g'",
        r"-E 's|(path): (/var.*)$|\2: \1|'",
        r"-n -e '/hostPath/p' -e 3,5p -e '$p'",
        r"-e '/--name/a\    - --debug' -e '2i x' -e '4,6c\  y' -e /Probe/d",
        r"-e '1a \name' -e '2i \  x' -e '3c \tx'",
        r"'/data-dir/s,=.*,=/a\n  b,'",
    ],
)
def test_sed_prints_what_the_real_one_does(printed, arguments):
    command = ["sed", *shlex.split(arguments)]
    real = subprocess.run(
        command, input=TEXT, capture_output=True, text=True, timeout=TIMEOUT_S, check=True
    )
    assert printed(f"sed {arguments} {ETCD}") == real.stdout


def test_each_option_changes_what_is_printed(printed):
    for name in NEED_A_NODE:
        for option in (re.split("[,:]", option)[0] for option in OPTIONS[name].split()):
            pattern = f"{name} [^;]*?<(--?{option}.*?)>"
            line, typed = next(
                (one, m[1]) for one in OPTION_LINES if (m := re.search(pattern, one))
            )
            plain, changed = (
                re.sub("<-.*?>", "", one) for one in (line, line.replace(f"<{typed}>", typed))
            )
            assert printed(plain) != printed(changed), changed


@pytest.mark.outside
def test_a_random_script_does_what_the_real_sed_does_or_is_refused():
    pieces = [*"aab.**+?|^$", "[ab]", "(a|ab)", "(b*)", r"\(a\)", r"\|", r"\/", "{1,2}", r"\w"]
    random, compared = Random(3), 0
    for _ in range(300):
        old = "".join(random.choices(pieces, k=random.randint(1, 4)))
        new = "".join(random.choices(["x", "<&>", r"\n", r"\&", r"\\", r"\U"], k=2))
        verb = random.choice([f"s/{old}/{new}/g"] * 4 + [f"s/{old}/{new}/", "p", "d", "a x", "c x"])
        script = random.choice(["", "", "", "$", "3,1", "2,9", f"/{old}/"]) + verb
        text, flags = (
            "abab\n\nbaac a/b\na+|" + random.choice(["", "\n"]),
            random.choice(["-e", "-Ee"]),
        )
        try:
            edited = sed.edit(text, [sed.Command(script, is_extended="E" in flags)])
        except UnsupportedError:
            continue
        real = subprocess.check_output(
            ["sed", flags, script], input=text, text=True, timeout=TIMEOUT_S
        )
        assert edited == real, (flags, script)
        compared += 1
    assert compared > 150


def test_nested_repetition_does_not_hang(printed):
    line = f"sed -E 's#([a-z/-]+)+/etcd$#/x#' {MANIFESTS}/kube-apiserver.yaml"
    assert printed(line) == manifest.original("kube-apiserver")


@pytest.mark.parametrize(
    "arguments", ["-i" + " -e 's/.*/&&&&&&&&&&/'" * 3, "-i.d 1d", r"-i 's/a/\1/'"]
)
def test_a_failed_edit_leaves_the_file_as_it_was(printed, arguments):
    assert printed(f"cp {ETCD} f; mkdir f.d; sed {arguments} f\ncat f") == TEXT


@pytest.mark.parametrize(
    ("pod", "script", "error"),
    [
        ("etcd", "s/peer.crt/typo.crt/", "typo.crt: no such file"),
        ("etcd", "s/peer.key$/ca.key/", "does not match"),
        ("etcd", "s/count=10000/count=abc/", "abc"),
        ("etcd", "/listen-peer/s/0.10/0.11/", "cannot assign"),
        ("etcd", r"/ --\(cert\|key\)-file/d", "cannot listen on TLS"),
        ("kube-apiserver", "s/sa.pub/typo.pub/", "typo.pub: no such file"),
    ],
)
def test_a_mistake_in_a_flag_of_kubeadm_ends_the_container(printed, pod, script, error):
    edit = f"sed -i '{script}' {MANIFESTS}/{pod}.yaml; sleep 2"
    text = printed(f"{edit}; crictl ps -a --name {pod}; crictl logs $(crictl ps -aq --name {pod})")
    assert "Exited" in text
    assert error in text.splitlines()[-1]


def test_a_flag_lasts_only_while_it_is_in_the_manifest():
    session, text = play(
        RESTORE, [rf"sed -i '14a\    - --max-txn-ops=7\n    - --max-wals=1' {ETCD}", "sleep 2"]
    )
    assert session.history.timeline.world.config(1).max_txn_ops == 7
    assert "--max-wals is not simulated" in text
    Prompt(session).run(f"sed -i 15d {ETCD}; sleep 3")
    assert session.history.timeline.world.config(1).max_txn_ops == 128


def test_the_lines_of_guides_find_what_they_look_for():
    lines = [
        "k -n kube-system describe pod etcd-cp1 | grep -c 'Image: .*etcd:3.6'",
        "crictl ps --name 'api|^sched' -q | wc -l",
        "k get nodes -o wide | grep -c 10.0.0.10",
        "k get -A po -owide | grep -c 'etcd-cp1.*10.0.0.10'",
        "k -n kube-system get po -o wide | grep -c '^etcd-cp1.*10.0.0.10'",
    ]
    for url in ("https://[127.0.0.1]:2379", ":2379", "https://cp1:2379/"):
        lines.append(f"etcdctl {TLS} --endpoints={url} endpoint status | wc -l")
    output = Prompt(Session.open(RESTORE)).run("; ".join(lines))
    assert [line.text for line in output if line.kind == "output"] == ["1"] * len(lines)


def test_etcd_keeps_a_renamed_directory_until_its_container_restarts():
    lines = [
        "systemctl stop kubelet; mv /var/lib/etcd /var/lib/old; mv /var/lib/old ~",
        f"etcdutl snapshot restore {BACKUP} --data-dir /var/lib/etcd {BUMP}",
        "systemctl start kubelet; sleep 15",
    ]
    session, _ = play(RESTORE, lines)
    assert session.history.timeline.world.member(1).v3.store.revision < 1000
    assert not incident_view(session).is_solved
    output = Prompt(session).run("crictl stop $(crictl ps -q --name etcd); sleep 6; ls old/member")
    assert output[-1].text == "wal"
    assert incident_view(Session.load(session.share_code())).is_solved
