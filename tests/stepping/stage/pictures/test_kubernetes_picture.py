"""The Kubernetes picture shows objects, and what each program believes about them."""

from functools import cache

import pytest

from learnetcd.etcd.kubernetes.keys import key_of
from learnetcd.etcd.kubernetes.values import encode
from learnetcd.etcd.kubernetes.writes import build_transaction
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RequestOp, TxnRequest
from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import Submit
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import Board
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.terminal.pages import played


@cache
def decisive(scene: str) -> tuple[Beat, Beat]:
    """The decisive beat of a scene of chapter 20, and the beat after it."""
    session = played(chapter_by_number(20).scene(scene))
    stage = Stage(session)
    stage.show("kubernetes")
    step, beats = session.history.storyboard.marked_steps[-1], stage.beats()
    number = [beat.last for beat in beats].index(step)
    return beats[number], beats[min(number + 1, len(beats) - 1)]


def red_cards(board: Board) -> dict[str, str]:
    cards = ((row.label, row.card) for row in board.rows if row.card)
    return {label: card.lines[-1].text for label, card in cards if card.tone == "bad"}


def tiles(board: Board) -> list[tuple[str, str, str, str]]:
    labels = {row.id: row.label for row in board.rows}
    return [(labels[t.row], board.columns[t.first], t.text, t.style) for t in board.tiles]


def stage_after(*lines: str) -> Stage:
    session = Session.open(members=1, profile="etcd-3.5")
    for line in ("elect S1", *lines):
        session.act(line)
    return Stage(session)


def submit(stage: Stage, request_id: int, request: TxnRequest) -> None:
    stage.session.choose(Submit(1, request_id, V3Request(request)))


def config_map(namespace: str, name: str) -> tuple[bytes, bytes]:
    metadata = {"name": name, "namespace": namespace, "managedFields": [{"manager": "kubectl-x"}]}
    value = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {"a": "hi"}}
    return key_of("ConfigMap", namespace, name), encode(value)


FULL = "500: database full"


@pytest.mark.parametrize(
    ("scene", "expected"),
    [
        ("deployment-to-pods", {}),
        ("lost-update", {"Autoscaler": "its change is lost"}),
        ("update-conflict", {}),  # a correct refusal
        ("too-old", {"Watch cache": "but etcd has b"}),
        ("stale-after-restore", {"Watch cache": "but etcd has a, d"}),
        ("registry-full", {"kubectl": FULL, "Script": FULL, "etcd": "rejects all puts"}),
        ("second-node", {"kubectl": "504 Timeout", "etcd": "no majority"}),
        ("lease-lost", {"Controller manager": "exits after 10 s", "etcd": "15 s for each write"}),
    ],
)
def test_the_decisive_frame_shows_who_is_affected(scene, expected):
    assert red_cards(decisive(scene)[0].board) == expected


def test_a_controller_is_stale_after_a_pod_is_deleted():
    board = decisive("deployment-to-pods")[1].board
    assert red_cards(board) == {"ReplicaSet controller": "counts 2, but 1 exists"}
    assert board.rows[0].notes[0].text == "wants 2 Pods, has 1"


def test_a_restore_shows_a_reused_revision_and_a_cursor_in_the_future():
    stale, repaired = (beat.board for beat in decisive("stale-after-restore"))
    assert ("Pod b", "3", "lost", "dashed") in tiles(stale)
    assert ("Pod d", "3", "created", "filled") in tiles(stale)
    assert [stale.columns[line.last] for line in stale.lines if line.is_cursor] == ["4"]
    assert red_cards(repaired) == {}


def test_a_run_with_objects_gets_the_picture_and_computed_captions():
    stage = stage_after("kubectl S1 create deployment web", "controller S1 deployment web")
    assert stage.view().picture == "kubernetes"
    caption = "The Deployment controller creates ReplicaSet web, at resourceVersion 3."
    assert stage.view().beat.caption == caption


def test_a_key_under_registry_need_not_be_an_object():
    stage = stage_after("v3 put S1 /registry/pods/default/a=1", "settle")
    assert stage.view().picture == "raft"
    assert tiles(stage.show("kubernetes").beat.board) == [("Pod a", "2", "1 B", "filled")]


def test_text_that_is_not_unicode_is_drawn():
    stage = stage_after()
    value = rb'{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {}, "data": {"a": "\ud800"}}'
    submit(stage, 1, build_transaction(key_of("ConfigMap", "default", "odd"), 0, value))
    stage.session.act("settle")
    assert [tile[0] for tile in tiles(stage.show("kubernetes").beat.board)] == ["ConfigMap odd"]


def test_a_write_is_outlined_until_it_commits_and_hides_hundreds_of_system_objects():
    stage = stage_after()
    for batch in range(3):
        puts = (PutRequest(*config_map("kube-system", f"c{batch}-{n}")) for n in range(100))
        submit(stage, batch + 1, TxnRequest(success=tuple(RequestOp(request_put=p) for p in puts)))
    stage.session.act("settle")
    key, value = config_map("default", "hello")
    stage.session.act("disk S1 slow 100")
    submit(stage, 4, build_transaction(key, 0, value))
    assert tiles(stage.view().beat.board) == [("ConfigMap hello", "5", "hi", "outline")]
    board = stage.next().beat.board
    assert tiles(board) == [("ConfigMap hello", "5", "hi", "filled")]
    assert [row.label for row in board.rows] == ["ConfigMap hello", "…", "kubectl"]
    assert board.rows[1].notes[0].text == "300 more keys"


def test_a_failed_txn_without_a_note_is_not_said_to_reach_its_program_as_a_conflict():
    stage = stage_after()
    key, value = config_map("default", "hello")
    for request_id, revision in enumerate([0, 7], 1):
        submit(stage, request_id, build_transaction(key, revision, value))
        stage.session.act("settle")
    captions = " ".join(beat.caption for beat in stage.beats())
    assert "another write came first" in captions
    assert "409" not in captions


def actors(beat: Beat) -> list[str]:
    return [row.label for row in beat.board.rows if row.id.startswith("actor")]


def test_a_named_user_of_kubectl_has_one_name_on_cards_and_in_captions():
    text = "claim: A claim.\npicture: kubernetes\nstart: elect S1\n\n"
    text += "Script: kubectl S1 create deployment web replicas=2 image=v1\n"
    text += "Script: kubectl S1 get deployment web\n"
    beats = Stage(played(parse("mine", text))).beats()
    assert {actor for beat in beats for actor in actors(beat)} == {"Script"}
    assert any(beat.caption.startswith("Script asks to create") for beat in beats)
    assert not [beat.caption for beat in beats if "kubectl" in beat.caption]


def test_typing_kubectl_takes_over_the_card_of_an_unnamed_kubectl():
    session = played(chapter_by_number(20).scene("second-node"))
    session.seek(session.view().length)
    assert actors(Stage(session).show("kubernetes").beat) == ["kubectl"]
    Prompt(session).enter("kubectl get pods")
    assert actors(Stage(session).show("kubernetes").beat) == ["You"]
