"""A cluster in a notebook, without a browser: what is typed, what is told, what is shown."""

import re
import threading
import xml.etree.ElementTree as ElementTree

import pytest

from learnetcd.controller.controller import ACTIONS
from learnetcd.controller.keys import KEYS
from learnetcd.errors import UserError
from learnetcd.session.session import Session, StepSize
from learnetcd.widgets import Cluster
from learnetcd.widgets.browser_bridge import (
    BROWSER_HANDLED_ACTIONS,
    KEYS_BY_BROWSER_NAME,
    WIDGET_KEYS,
    parse_click_target,
)
from learnetcd.widgets.styles import style_sheet


def send_message(cluster: Cluster, **message: object) -> None:
    """As the browser does."""
    cluster._handle_message(cluster, message, [])


def pane(cluster: Cluster, name: str) -> str:
    return next(item["body"] for item in cluster.shown["panes"] if item["name"] == name)


def pane_text(cluster: Cluster, name: str) -> str:
    return "".join(ElementTree.fromstring(f"<div>{pane(cluster, name)}</div>").itertext())


@pytest.fixture
def c():
    cluster = Cluster(3, profile="paper", seed=7)
    yield cluster
    cluster.close()


# --- what is typed ------------------------------------------------------------------------------


def test_a_method_call_is_narrated_and_shown(c: Cluster):
    result = c.forward("change")
    assert "S2 starts an election for term 1" in str(result)
    assert "[Raft §5.2]" in repr(result)
    assert "candidate" in pane_text(c, "ring")
    assert "S2 becomes a candidate" in c.shown["said"]


def test_widget_methods_match_the_session(c: Cluster):
    session = Session.open(members=3, profile="paper", seed=7)
    c.run_until("leader")
    session.run_until("leader")
    c.put("S2", "x", "1")
    session.put(2, "x", "1")
    c.crash(1)
    session.crash(1)
    c.cut("1|23")
    session.cut("1|23")
    c.forward(StepSize.EFFECT)
    session.forward(StepSize.EFFECT)
    assert c.session.digest() == session.digest()


def test_a_prediction_has_a_button_per_answer_and_is_graded_by_the_run(c: Cluster):
    send_message(c, key="A")
    buttons = ElementTree.fromstring(f"<div>{pane(c, 'ask')}</div>").iter("button")
    answers = [
        button.get("data-words") for button in buttons if button.get("data-act") == "predict"
    ]
    assert answers == ["A", "B", "C", "D"]
    send_message(c, act="predict", words="B")
    assert "Correct: S2." in pane_text(c, "ask")
    assert "1 of 1 correct" in pane_text(c, "ask")
    send_message(c, key="Escape")
    assert pane_text(c, "ask") == ""


def test_while_a_question_is_open_its_letters_answer_it_as_in_the_terminal(c: Cluster):
    send_message(c, key="A")
    assert "a" in c.shown["keys"]
    send_message(c, key="b")
    assert "Correct: S2." in pane_text(c, "ask")
    send_message(c, key="B")
    assert "Compare or switch branches" in pane_text(c, "ask")


def test_the_v3_store_is_queried_shown_and_explained_as_in_the_terminal():
    cluster = Cluster(scene="v3-history", api="v3")
    send_message(cluster, key="k")
    assert cluster.shown["opened"] == "v3"
    send_message(cluster, key="k")
    assert cluster.shown["opened"] == "keyspace"
    send_message(cluster, key="c")
    assert "a v3 request" in pane_text(cluster, "ask")
    send_message(
        cluster, act="ask_v3", words="txn if version(color)=0 then put color=red else get color"
    )
    cluster.run_until("answered c4")
    assert "S1: revision 4" in pane_text(cluster, "v3")
    assert "last transaction: else branch" in pane_text(cluster, "v3")
    send_message(cluster, target="client 4")
    assert "the version of color is 3, which is not equal to 0" in pane_text(cluster, "why")
    send_message(cluster, target="revision 1 3")
    assert "a read of color returns this value at revision 3" in pane_text(cluster, "why")
    cluster.close()


def test_a_watched_expression_is_shown_evaluated_and_waited_for(c: Cluster):
    send_message(c, key="E")
    assert "<input" in pane(c, "ask")
    send_message(c, act="watch", words="S2.term == 1")
    assert "S2.term == 1 = False" in pane_text(c, "head")
    assert c.run_until("S2.term == 1")
    assert "S2.term == 1 = True" in pane_text(c, "head")
    assert c.evaluate("S2.term") == "1"
    send_message(c, key="u")
    assert "S2.term == 1" in pane_text(c, "ask")


def test_faults_and_read_comparisons_are_available_as_methods(c: Cluster):
    def timeouts(result: object) -> list[str]:
        return re.findall(r"(\d+) ticks", str(result))

    aligned = timeouts(c.align_timers())
    assert (len(aligned), len(set(aligned))) == (3, 1)
    assert len(set(timeouts(c.spread_timers()))) == 3
    c.run_until("leader")
    c.run_until("quiet")
    c.put(2, "x", "1")
    c.run_until("answered 1")
    assert "index: 1, after" in str(c.compare_reads("S2", "x"))
    assert "The next 2 AppendEntries messages will be lost." in str(c.lose_next(2, "append"))
    assert "full" in str(c.fail_disk(1, "full"))


def test_run_until_returns_a_truthy_result(c: Cluster):
    assert c.run_until("leader")
    assert not c.run_until("S1 leads", limit_ms=100)
    assert str(c.run_until("leader")).startswith("leader: true at")


def test_back_undo_and_branches_are_available_as_methods(c: Cluster):
    c.run_until("leader")
    length = c.view().length
    assert str(c.back()) == f"At step {c.view().step} of branch main."
    c.undo()
    assert c.view().step == length
    c.seek(3)
    c.crash("S1")
    assert c.view().branch == "crash at 3"
    c.switch("main")
    assert c.view().branch == "main"


def test_why_gives_the_same_explanations_as_the_tui(c: Cluster):
    c.run_until("leader")
    assert c.put(2, "x", "1").request == 1
    assert str(c.why("S2", 1)).startswith(
        "x=1 is not committed.\n- so far, S2 has it on disk (2 needed)"
    )
    assert "leader of term 1" in c.why("S2").title
    assert c.why("term 1").title
    assert c.why("c1").title


def test_invalid_calls_raise_a_one_line_error(c: Cluster):
    for attempt in (
        lambda: c.crash(9),
        lambda: c.cut("nonsense"),
        lambda: c.draw("nonsense"),
        lambda: c.rows("nonsense"),
        lambda: c.forward("nonsense"),
        lambda: c.choose(99),
        lambda: c.why("nonsense"),
        lambda: c.forward(10),
        lambda: c.seek("end"),
        lambda: c.run_until(5),
        lambda: c.cut(1),
        lambda: c.crash(None),
        lambda: c.put(1, "x", 5),
        lambda: c.put(1, "x", "5", "soon"),
        lambda: c.get(1, None),
        lambda: c.why(1, "x"),
        lambda: c.draw(5),
        lambda: c.rows(5),
        lambda: Cluster("cut-leader"),
        lambda: Cluster(seed="x"),
        lambda: Cluster(scene="nonsense"),
        lambda: Cluster(3, recording="x"),
        lambda: Cluster(recording="/nowhere/at-all"),
    ):
        with pytest.raises(UserError) as found:
            attempt()
        assert found.value._render_traceback_() == [str(found.value)]


def test_rows_are_plain_dicts(c: Cluster):
    c.run_until("leader")
    c.put(2, "x", "1")
    rows = c.rows()
    assert rows[0]["member"] == "S2"
    assert any("S2 becomes a candidate" in row["sentence"] for row in rows)
    assert [row["role"] for row in c.rows("members")] == ["follower", "leader", "follower"]
    assert c.rows("entries")[0]["entry"] == "x=1"
    assert {"sender": "S2", "receiver": "S3"}.items() <= c.rows("messages")[-1].items()
    assert c.rows("clients")[0]["asked"] == "put x=1 → S2"


def test_every_picture_can_be_drawn(c: Cluster):
    c.run_until("leader")
    c.put(2, "x", "1")
    c.run_until("quiet")
    for picture in ("now", "space-time", "disks", "causes", "operations", "roles", "quorums"):
        assert c.draw(picture).text
    c.run_until("time 3 s")
    assert c.draw("space-time", axis="real").svg != c.draw("space-time").svg


def test_a_recording_opens_with_its_past(c: Cluster, tmp_path):
    c.run_until("leader")
    c.save(tmp_path / "run.recording")
    again = Cluster(recording=tmp_path / "run.recording")
    assert again.session.digest() == c.session.digest()
    again.close()


# --- what the browser tells ---------------------------------------------------------------------


def test_each_key_is_handled_or_left_to_the_browser():
    for key in KEYS:
        assert (key in WIDGET_KEYS) != (key.action in BROWSER_HANDLED_ACTIONS)
    assert {".", ",", "n", " ", "PageDown", "P", "?", "F1", "Escape", "1"} <= set(
        KEYS_BY_BROWSER_NAME
    )


def test_keys_and_buttons_step(c: Cluster):
    send_message(c, key="n")
    assert c.view().step > 0
    assert "RequestVote" in pane_text(c, "flight")
    assert pane_text(c, "next").startswith("▸deliver S2→S1 RequestVote")
    step = c.view().step
    send_message(c, target="choice 0")
    assert c.view().step == step + 1
    send_message(c, key=",")
    assert c.view().step < step + 1
    send_message(c, target="step 0")
    assert c.view().step == 0


def test_a_key_that_needs_an_argument_prompts_for_it(c: Cluster):
    c.run_until("leader")
    send_message(c, key="2")
    send_message(c, key="P")
    assert "put at S2: x=1" in pane_text(c, "ask")
    send_message(c, act="put", words="x=1")
    assert pane_text(c, "ask") == ""
    assert "put x=1 → S2" in pane_text(c, "clients")
    send_message(c, key="P")
    send_message(c, key="Escape")
    assert pane_text(c, "ask") == ""
    send_message(c, act="put", words="")
    assert "Type a key and a value, as in x=1." in pane_text(c, "head")


def test_the_scene_list_and_help_open_in_the_widget(c: Cluster):
    send_message(c, key="S")
    assert "cut-leader" in pane_text(c, "ask")
    send_message(c, act="scene", words="cut-leader")
    assert c.view().scene == "cut-leader"
    send_message(c, key="F1")
    assert "step: deliver one message or fire one timer" in pane_text(c, "ask")


def test_a_clicked_element_is_explained(c: Cluster):
    c.run_until("leader")
    c.put(2, "x", "1")
    send_message(c, target="entry 2 1")
    assert "x=1 is not committed." in pane_text(c, "why")
    send_message(c, target="member 3")
    assert "Actions now apply to S3." in pane_text(c, "head")
    send_message(c, target="member 3")
    assert pane_text(c, "why").startswith("S3")
    with pytest.raises(UserError):
        parse_click_target("nonsense 1")


def test_a_misconception_is_struck_through(c: Cluster):
    c.run_until("leader")
    c.get(2, "x")
    send_message(c, target="client 1")
    assert "<s>every member returns the latest value</s>" in pane(c, "why")


def test_a_running_cluster_advances_with_each_pulse(c: Cluster):
    send_message(c, key=" ")
    assert c.shown["running"] is True
    before = c.session.view().now_ms
    c.bridge.pulsed_at -= 1
    send_message(c, pulse=True)
    assert c.session.view().now_ms > before
    send_message(c, key=" ")
    assert c.shown["running"] is False


def test_unchanged_state_is_not_sent_again(c: Cluster):
    sent = []
    c.observe(lambda change: sent.append(1), "shown")
    send_message(c, pulse=True)
    send_message(c, key="no such key")
    assert sent == []
    send_message(c, key="n")
    assert sent == [1]


def test_every_prompting_key_has_a_controller_action():
    assert {key.action for key in WIDGET_KEYS if key.prompt} <= set(ACTIONS)


def test_concurrent_steps_from_threads_are_serialized(c: Cluster):
    def step():
        for _ in range(10):
            send_message(c, key="e")

    threads = [threading.Thread(target=step) for _ in range(4)]
    for thread in threads:
        thread.start()
    for _ in range(10):
        c.forward("effect")
    for thread in threads:
        thread.join()
    assert c.view().step == 50
    assert c.shown["step"] == 50


# --- what is shown ------------------------------------------------------------------------------


def test_every_pane_is_well_formed_whatever_clients_wrote(c: Cluster):
    c.run_until("leader")
    c.put(2, "<script>", '"><img src=x>')
    c.run_until("quiet")
    send_message(c, target="client 1")
    for item in c.shown["panes"]:
        root = ElementTree.fromstring(f"<div>{item['body']}</div>")
        assert not root.findall(".//script")
        assert not root.findall(".//img")


def test_buttons_and_inputs_have_labels(c: Cluster):
    c.run_until("leader")
    for item in c.shown["panes"]:
        root = ElementTree.fromstring(f"<div>{item['body']}</div>")
        for button in root.iter("button"):
            assert "".join(button.itertext()).strip()
        for field in root.iter("input"):
            assert field in [child for label in root.iter("label") for child in label]


def test_the_mime_bundle_has_a_text_fallback(c: Cluster):
    c.run_until("leader")
    data, _ = c._repr_mimebundle_()
    assert "application/vnd.jupyter.widget-view+json" in data
    assert "S2 ◆ leader, term 1" in data["text/plain"]
    assert repr(c) == data["text/plain"]


def test_the_style_sheet_has_the_figure_colors_and_no_external_urls():
    sheet = style_sheet()
    assert "--paper:#" in sheet
    assert "http" not in sheet
    assert "@import" not in sheet
    assert re.findall(r"http[^\"]*", str(Cluster._esm)) == ["http://www.w3.org/2000/svg"]  # a name


def test_the_bridge_keeps_its_old_name(c: Cluster):
    assert c.seat is c.bridge
