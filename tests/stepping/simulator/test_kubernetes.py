"""The simulated control plane, and the scene commands for it and for maintenance.

`tests/real_kubernetes/` compares its requests with those of the real kube-apiserver.
"""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.kubernetes.apiserver import ApiServer
from learnetcd.stepping.simulator.kubernetes.connection import Connection
from learnetcd.stepping.simulator.kubernetes.controllers import sync_deployment, sync_replica_set
from learnetcd.stepping.simulator.kubernetes.errors import (
    AlreadyExists,
    Conflict,
    Gone,
    NotFound,
    Timeout,
)
from learnetcd.stepping.simulator.kubernetes.objects import ApiObject
from learnetcd.stepping.simulator.language import conditions, scene_commands
from learnetcd.stepping.simulator.language.scene_runner import SceneRunner
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.step_sizes import StepSize
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage import Stage


def run_commands(etcd: Connection, commands: str) -> None:
    for command in commands.split("; "):
        for decision in scene_commands.parse(command).plan(etcd.world):
            etcd.decide(decision)


class InterruptedConnection(Connection):
    """Runs some commands just before one of the requests."""

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.before: list[str] = []

    def send(self, request):
        if self.before and (commands := self.before.pop(0)):
            run_commands(self, commands)
        return super().send(request)


@pytest.fixture
def api() -> ApiServer:
    etcd = InterruptedConnection(World(Setup(profile="etcd-3.5")))
    run_commands(etcd, "elect S1; kubectl S1 create deployment web replicas=2 image=v1")
    return ApiServer(etcd)


@pytest.mark.parametrize(
    "item",
    [
        ApiObject("ReplicaSet", "a", replicas=3, image="v1", owner="web", status_replicas=2),
        ApiObject("ReplicaSet", "a"),
        ApiObject("Pod", "a", image="v1", owner="web"),
        ApiObject("Lease", "a", owner="node1", renewed_ms=1_500_000_000_123),
    ],
)
def test_an_object_is_read_as_it_was_created(api, item):
    created = api.create(item)
    assert created.resource_version == 3
    assert api.get(item.kind, "a") == created
    with pytest.raises(AlreadyExists):
        api.create(item)


def test_a_write_between_the_read_and_the_transaction_fails_an_update_but_not_a_patch(api):
    web = api.get("Deployment", "web")
    web.image = "v2"
    api.etcd.before = ["", "kubectl S2 patch deployment web replicas=5"]
    with pytest.raises(Conflict):
        api.update(web)
    api.etcd.before = ["", "kubectl S2 patch deployment web replicas=7"]
    patched = api.patch("Deployment", "web", image="v2")
    assert (patched.replicas, patched.image) == (7, "v2")
    api.etcd.before = ["", "kubectl S2 delete deployment web"]
    with pytest.raises(NotFound):
        api.delete("Deployment", "web")


def test_an_update_that_changes_nothing_creates_no_revision(api):
    assert api.update(api.get("Deployment", "web")).resource_version == 2
    assert api.list("Pod").resource_version == 2


def test_all_pages_of_a_list_come_from_one_revision(api):
    run_commands(
        api.etcd, "kubectl S1 create pod a; kubectl S1 create pod b; kubectl S1 create pod c"
    )
    api.etcd.before = ["", "kubectl S1 delete pod c; kubectl S1 create pod d"]
    pods = api.list("Pod", page_size=2)
    assert ([pod.name for pod in pods.items], pods.resource_version) == (["a", "b", "c"], 5)


def test_a_watch_delivers_each_change_with_its_revision_until_it_is_compacted(api):
    run_commands(api.etcd, "kubectl S1 create pod a; kubectl S1 patch pod a image=v2")
    run_commands(api.etcd, "kubectl S1 delete pod a")
    events = [(kind, pod.image, pod.resource_version) for kind, pod in api.watch("Pod", 2)]
    assert events == [("ADDED", "", 3), ("MODIFIED", "v2", 4), ("DELETED", "v2", 5)]
    run_commands(api.etcd, "v3 compact S1 5; settle")
    with pytest.raises(Gone):
        list(api.watch("Pod", 3))
    assert list(api.watch("Pod", 5)) == []


def test_a_request_without_a_response_times_out_and_the_next_goes_to_another_member(api):
    run_commands(api.etcd, "cut 1|23")
    with pytest.raises(Timeout):
        api.create(ApiObject("Pod", "a"))
    assert api.list("Pod").items == []


def test_the_controllers_follow_a_deployment_up_and_down(api):
    for replicas in (2, 4, 1):
        api.patch("Deployment", "web", replicas=replicas)
        sync_deployment(api, "web")
        sync_replica_set(api, "web")
        assert (
            len(api.list("Pod").items) == api.get("ReplicaSet", "web").status_replicas == replicas
        )


@pytest.mark.parametrize(
    ("commands", "message"),
    [
        ("kubectl S1 get pod a", "404 NotFound.*fails:NotFound"),
        ("kubectl S1 get pods fails:Conflict", "but it succeeded"),
        ("kubectl S1 patch pod a resourceVersion:2", "Only `replace`"),
        ("kubectl S1 create deployment big replicas=99", "from 0 to 20"),
        ("kubectl S1 get pdos", "found 'pdos'"),
        ("apiserver S1 resume pods", "no watch to resume"),
        ("v3 put S1 /registry/pods/default/a=x; settle; kubectl S1 get pods", "not an object"),
        ("crash S2; kubectl S2 get pods", "S2"),
        ("disarm S1", "no alarm"),
    ],
)
def test_a_command_that_cannot_run_is_explained(api, commands, message):
    with pytest.raises(UserError, match=message):
        run_commands(api.etcd, commands)


def test_has_condition_checks_object_name_fields_and_count(api):
    holds = {
        "S1 has deployment web replicas=2 image=v1": True,
        "S1 has 1 deployments": True,
        "S1 has 0 pods": True,
        "S1 has deployment web replicas=3": False,
        "S1 has deployment db": False,
        "S1 has 2 deployments": False,
        "cache has deployment web": False,
    }
    assert {text: conditions.parse(text).holds(api.etcd.world) for text in holds} == holds


def test_the_stage_shows_apiserver_requests_from_a_recording(tmp_path):
    session = Session.open(members=1, profile="etcd-3.5")
    for command in (
        "elect S1",
        "kubectl S1 create pod a",
        "kubectl S1 replace pod a resourceVersion:1 fails:Conflict",
    ):
        session.act(command)
    session.save(tmp_path / "run.recording")
    beats = Stage(Session.load(tmp_path / "run.recording")).beats()
    assert "409 Conflict" in beats[-1].caption
    [read] = beats[-1].after.clients
    assert (read.request, read.response) == ("get Pod default/a", "resourceVersion 2")


def sizes_after(runner: SceneRunner, commands: str) -> list[int]:
    for command in commands.split("; "):
        runner.execute(scene_commands.parse(command), StepSize.MESSAGE)
    return [runner.world.member(member).v3.database_bytes for member in (1, 2, 3)]


def test_a_tracked_database_shrinks_only_by_compaction_and_then_defragmentation():
    runner = SceneRunner(Setup(profile="etcd-3.5"))
    [small, *_] = sizes_after(runner, "elect S1; v3 put S1 x=1; settle")
    assert sizes_after(runner, "track database size") == [small] * 3
    [large, *_] = sizes_after(runner, "v3 put S1 x=2; v3 put S1 x=3; settle")
    assert 0 < small < large
    assert sizes_after(runner, "defrag S1") == [large] * 3
    assert sizes_after(runner, "v3 compact S1 4; settle") == [large] * 3
    assert sizes_after(runner, "defrag S1") == [small, large, large]
