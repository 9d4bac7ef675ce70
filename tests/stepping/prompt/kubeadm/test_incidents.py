"""The incidents on a kubeadm node: several repairs solve each, and no trap does.

No kubelet can run here. What the tests expect of it is from pkg/kubelet/config/file.go in the
Kubernetes repository: `extractFromDir` takes the sorted files that match `[^.]*` and skips those
that it cannot parse, and `replaceStore` keys the Pods by name, so the last file wins. Kubernetes'
issues 129364 and 136962 report that effect. tests/real_kubernetes checks the other layers.
"""

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.prompt.follower import shell_at
from learnetcd.stepping.prompt.kubeadm import layers
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.library import NODE_INCIDENTS, load_scene
from learnetcd.stepping.stage.incidents.incident import incident_view
from learnetcd.views.controller.on_call import OnCall
from tests.stepping.prompt.kubeadm.repairs import (
    BACKUP,
    BUMP,
    CERTIFICATES,
    ETCD,
    MANIFESTS,
    NEW,
    PKI,
    RESTORE,
    SET_FLAG,
    SET_VOLUME,
    TLS,
    UNPACK,
    play,
)

RENEW, COPY_CONFIG = "kubeadm certs renew all", "cp /etc/kubernetes/admin.conf ~/.kube/config"
DOCUMENTED_RESTORE = [
    f"kubectl -n kube-system describe pod etcd-cp1 | grep {PKI}",
    f"ETCDCTL_API=3 etcdctl --endpoints=https://127.0.0.1:2379 \\\n  {TLS} \\\n  snapshot save a",
    f"etcdutl --write-out=table snapshot status {BACKUP}",
    "export ETCDCTL_API=3",
    f"etcdctl --data-dir {NEW} snapshot restore {BACKUP}",
    SET_VOLUME,
    "kubectl -n kube-system delete pod etcd-cp1",
    "systemctl restart kubelet.service",
]
REPAIRS = [
    (RESTORE, [*DOCUMENTED_RESTORE, "crictl stop $(crictl ps -q --name kube-apiserver)"]),
    (RESTORE, [f"{UNPACK} {BUMP}", f"sed -i 's#/var/lib/etcd#{NEW}#g' {ETCD}", "sleep 2"]),
    (RESTORE, [
        f"mv {MANIFESTS}/*.yaml /tmp", "mv /var/lib/etcd /var/lib/etcd.old",
        f"etcdutl snapshot restore {BACKUP} --data-dir /var/lib/etcd --name cp1 --initial-cluster "
        "cp1=https://10.0.0.10:2380 --initial-advertise-peer-urls https://10.0.0.10:2380",
        f"mv /tmp/*.yaml {MANIFESTS}", "until kubectl get --raw=/readyz; do sleep 1; done",
    ]),
    (RESTORE, [f"cp {ETCD} {MANIFESTS}/.etcd.yaml", f"{UNPACK} {BUMP}", SET_VOLUME, "sleep 2"]),
    (CERTIFICATES, [
        "sudo kubeadm certs check-expiration", f"sudo {RENEW}", "crictl stop $(crictl ps -q)",
        "sudo cp -i /etc/kubernetes/admin.conf $HOME/.kube/config", "y",
        "sudo chown $(id -u):$(id -g) $HOME/.kube/config", "sleep 8",
    ]),
]  # fmt: skip
TRAPS = [
    (RESTORE, [UNPACK], "old data", False),
    (RESTORE, [UNPACK, SET_FLAG], "inside the container", True),
    (RESTORE, [UNPACK, SET_VOLUME.replace("restored", "typo")], "starts empty", True),
    (
        RESTORE,
        [f"etcdutl snapshot restore {BACKUP} --data-dir /var/lib/etcd", "touch a"],
        "",
        False,
    ),
    (RESTORE, [f"cp {ETCD} {ETCD}.bak", f"{UNPACK} {BUMP}", SET_VOLUME], "old data", False),
    (RESTORE, DOCUMENTED_RESTORE, "from its cache", True),
    (CERTIFICATES, ["kubeadm certs renew etcd-server", "sleep 10"], "cannot reach etcd", False),
    (CERTIFICATES, [UNPACK, SET_VOLUME], "cannot reach etcd", True),
    (CERTIFICATES, [RENEW, "sleep 10"], "~/.kube/config", False),
    (CERTIFICATES, [RENEW, COPY_CONFIG, "systemctl restart kubelet", "sleep 8"], "starts", False),
]
"""The incident, the lines, a part of the cause of an open goal, and whether they do harm."""


@pytest.mark.parametrize("seed", [1, 2, 3])
@pytest.mark.parametrize("name", NODE_INCIDENTS)
def test_the_reference_repair_solves_each_variant_at_no_price(name, seed):
    session, printed = play(name, load_scene(name, seed).incident.repair, seed)
    view = OnCall(session).view()
    assert view.title.startswith("Resolved:"), (view.goals, view.notes, printed)
    assert printed.splitlines()[-3].startswith("NAME")
    assert [note.kind for note in view.notes].count("helped") >= 4


@pytest.mark.parametrize(("name", "lines"), REPAIRS)
def test_other_repairs_count_too(name, lines):
    session, printed = play(name, lines)
    assert incident_view(session).is_solved, (incident_view(session).goals, printed)
    assert "error" not in printed.lower()


@pytest.mark.parametrize(("name", "lines", "reason", "harms"), TRAPS)
def test_a_trap_leaves_a_goal_open_and_says_why(name, lines, reason, harms):
    session, printed = play(name, [*lines, "sleep 3"])
    view = incident_view(session)
    assert not view.is_solved
    assert reason in view.obstacle, (view.obstacle, printed)
    assert not reason or reason not in "".join(goal.why for goal in view.goals)
    assert any(command.harms for command in view.review) == harms


@pytest.mark.parametrize("name", NODE_INCIDENTS)
def test_the_alert_shows_the_node_as_it_is_and_waiting_changes_nothing(name):
    session, _ = play(name, ["sleep 35"])
    timeline = session.history.timeline
    node = shell_at(session.history, timeline.step).scheduler.node
    assert timeline.world_at(session.history.setup_steps).node == layers.measure(node.plane)
    assert not incident_view(session).is_solved


def test_a_stale_cache_hides_an_object_from_lists_but_not_from_a_get():
    lines = [UNPACK, SET_VOLUME, "kubectl get deploy", "kubectl get deploy shop -o name"]
    _, printed = play(RESTORE, lines)
    assert printed.endswith("No resources found in default namespace.\ndeployment.apps/shop")


def test_invalid_yaml_stops_the_pod_and_is_in_the_kubelets_log():
    lines = [f"sed -i 's/^    image:/     image:/' {ETCD}", "crictl ps --name etcd -q"]
    _, printed = play(RESTORE, [*lines, "journalctl -u kubelet | grep -o 'yaml: line ..'"])
    assert printed == "yaml: line 34"


def test_a_wrong_flag_makes_etcd_exit_and_is_in_its_log():
    lines = [
        f"sed -i s/snapshot-count/snapshot-cuont/ {ETCD}",
        "crictl ps -a | grep etcd",
    ]  # codespell:ignore
    _, printed = play(RESTORE, [*lines, "crictl logs $(crictl ps -aq --name etcd)"])
    assert "Exited" in printed
    assert "snapshot-cuont" in printed  # codespell:ignore


@pytest.mark.parametrize(
    ("name", "flags", "error"),
    [
        (RESTORE, "", "server preface"),
        (RESTORE, "--endpoints=https://127.0.0.1:2379", "unknown authority"),
        (RESTORE, f"--cacert={PKI}/etcd/ca.crt", "certificate required"),
        (RESTORE, TLS.replace("etcd/ca", "ca"), "unknown authority"),
        (RESTORE, TLS.replace("etcd/server", "apiserver"), "certificate required"),
        (RESTORE, TLS.replace("server.key", "peer.crt"), "does not match"),
        (RESTORE, TLS.replace("server.crt", "none.crt"), "no such file"),
        (RESTORE, f"{TLS} --endpoints=https://127.0.0.1:2381", "connection refused"),
        (CERTIFICATES, TLS, "x509: certificate has expired"),
        (CERTIFICATES, f"{TLS} --insecure-skip-tls-verify", "expired certificate"),
    ],
)
def test_etcdctl_needs_the_right_certificates(name, flags, error):
    assert error in play(name, [f"etcdctl {flags} endpoint health"])[1]


@pytest.mark.parametrize(
    ("flag", "runs"),
    [
        ("--enable-v2=true", False),
        ("--experimental-backend-bbolt-freelist-type=map", False),
        ("--compact-hash-check-enabled", False),
        ("--slow-disk=1ms", False),
        ("--tls-min-version=TLS1.2", True),
        ("--socket-reuse-port", True),
        ("--listen-client-http-urls=https://127.0.0.1:2382", True),
    ],
)
def test_etcd_starts_only_with_the_flags_of_its_version(flag, runs):
    session, _ = play(RESTORE, [rf"sed -i '14a\    - {flag}' {ETCD}", "sleep 3"])
    world = session.history.timeline.world
    assert world.alive(1) == runs
    assert world.machine(1).incarnation == (3 if runs else 2)


def test_an_edit_is_one_line_that_can_be_undone_and_shared():
    session, _ = play(RESTORE, [f"{UNPACK} {BUMP}", f"vi {ETCD}"])
    prompt = Prompt(session)
    file = prompt.open_file
    prompt.run(file.command(file.text.replace("path: /var/lib/etcd", f"path: {NEW}")))
    assert prompt.open_file is None
    prompt.run("kubectl get deploy")
    assert incident_view(session).is_solved
    shared = Session.load(session.share_code())
    assert Prompt(shared).lines() == prompt.lines()
    assert incident_view(shared).is_solved
    OnCall(session).do("undo")
    OnCall(session).do("undo")
    assert prompt.open_file == file
    assert not incident_view(session).is_solved


def test_the_film_shows_at_which_layer_a_restore_went_wrong():
    session, _ = play(RESTORE, [UNPACK, SET_FLAG, "sleep 3"])
    tiles = OnCall(session).film()[-1].board.tiles
    assert [tile.row for tile in tiles if tile.tone == "bad"] == ["directory", "member"]


def test_the_kubelet_is_no_job_of_the_shell():
    _, printed = play(RESTORE, ["^C", "jobs", "wait", f"rm {ETCD}", "crictl ps -q --name etcd"])
    assert printed == ""
