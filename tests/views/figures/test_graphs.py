"""Role diagram, graph of causes, overlap of quorums: each says the same as code and run."""

import re
import subprocess
from itertools import combinations

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.raft.roles import TRANSITIONS
from learnetcd.stepping.session.session import Session
from learnetcd.views.figures.canvas import layout as layouts
from learnetcd.views.figures.canvas.graph import Graph, GraphArrow, GraphBox
from learnetcd.views.figures.canvas.layout import find_graphviz, layout, parse_layout
from learnetcd.views.figures.exported.cause_graph import draw_cause_graph
from learnetcd.views.figures.quorum_overlap import quorum_overlap
from learnetcd.views.figures.role_diagram import draw_role_diagram
from tests.views.figures.drawings import SVG, parse_svg, play_scene, svg_texts

pytestmark = pytest.mark.outside


def causes_of(session: Session, text: str):
    narration = session.narration(1, session.view().length)
    event = next(sentence for sentence in narration if text in sentence.text)
    return session.causes(event.event_id)


# --- roles ----------------------------------------------------------------------------------------


def test_the_role_diagram_has_an_arrow_for_each_transition():
    figure = draw_role_diagram(pre_vote=True)
    curves = list(parse_svg(figure.svg).iter(f"{SVG}path"))
    assert len(curves) == len(TRANSITIONS) + 1, "one more for the start"
    for before, after in TRANSITIONS:
        assert f'"{before}" -> "{after}"' in figure.dot


def test_the_default_role_diagram_has_the_papers_three_roles():
    assert {"follower", "candidate", "leader"} <= set(svg_texts(draw_role_diagram().svg))
    assert "pre-candidate" not in draw_role_diagram().text


def test_the_role_diagram_shows_each_members_role():
    figure = draw_role_diagram(play_scene("first-leader").view())
    assert "  leader: S1:t2\n" in figure.text
    assert "S2:t2 S3:t2" in svg_texts(figure.svg)


# --- causes ---------------------------------------------------------------------------------------

WHY_S2_LEADS = """\
What led to step 5
  step 1, 1100 ms, S2
    → step 2, 1102 ms, S2: disk
    → step 3, 1110 ms, S1: message
  step 2, 1102 ms, S2
    → step 5, 1122 ms, S2: counted
  step 3, 1110 ms, S1
    → step 4, 1112 ms, S1: disk
  step 4, 1112 ms, S1
    → step 5, 1122 ms, S2: message
  step 5, 1122 ms, S2
"""


def test_the_causes_of_a_leadership_are_the_counted_votes():
    text = draw_cause_graph(causes_of(play_scene("first-leader"), "S2 becomes the leader")).text
    heads = re.sub(r"^(  step .*?): .*", r"\1", text, flags=re.MULTILINE)
    assert heads == WHY_S2_LEADS
    assert "  step 5, 1122 ms, S2: S2 counts S1's vote: 2 votes so far, 2 needed." in text


def test_a_commits_causes_are_ordered_and_all_drawn():
    causes = causes_of(play_scene("cut-leader"), "S2 commits entry 2")
    steps = [cause.step for cause in causes]
    assert steps == sorted(set(steps))
    assert causes[-1].counts, "its own sync, at least"
    for cause in causes:
        assert all(earlier < cause.step for earlier in (cause.follows, *cause.counts))
    root = parse_svg(draw_cause_graph(causes).svg)
    assert len(list(root.iter(f"{SVG}path"))) == sum(
        (cause.follows in steps) + len(set(cause.counts) & set(steps)) for cause in causes
    )


def test_a_long_cause_chain_drops_its_oldest_steps():
    session = play_scene("cut-leader")
    last = [
        sentence for sentence in session.narration(1, session.view().length) if sentence.member
    ][-1]
    causes = session.causes(last.event_id)
    assert len(causes) == 24
    assert causes[-1].step == last.step


def test_an_empty_cause_graph_is_rejected():
    with pytest.raises(UserError, match="nothing to draw"):
        draw_cause_graph(())


# --- quorums --------------------------------------------------------------------------------------


@pytest.mark.parametrize("count", [2, 3, 4, 5])
def test_any_two_majorities_share_a_member(count: int):
    text = quorum_overlap(range(1, count + 1)).text
    assert "NO MEMBER" not in text
    assert text.endswith(
        "Every pair shares a member, which carries the first group's decision to the second.\n"
    )


def test_quorums_below_a_majority_can_be_disjoint():
    figure = quorum_overlap((1, 2, 3, 4), needed=2)
    assert figure.text.count("NO MEMBER") == 3
    assert svg_texts(figure.svg).count("✕") == 3
    assert "3 of 15 pairs share no member" in (parse_svg(figure.svg)[1].text or "")


def test_every_pair_of_majorities_has_its_cell():
    sets = list(combinations((1, 2, 3, 4, 5), 3))
    text = svg_texts(quorum_overlap((1, 2, 3, 4, 5)).svg)
    for first, other in combinations(sets, 2):
        assert "".join(str(member) for member in first if member in other) in text


@pytest.mark.parametrize("voters", [(), (1,), (1, 2, 3, 4, 5, 6, 7)])
def test_quorum_overlap_rejects_too_few_or_too_many_voters(voters: tuple[int, ...]):
    with pytest.raises(UserError, match="Use 2 to 5 members"):
        quorum_overlap(voters)


# --- layout ---------------------------------------------------------------------------------------


def test_without_graphviz_there_is_text_and_dot_but_no_svg(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(layouts, "which", lambda name, path=None: None)
    figure = draw_role_diagram()
    assert figure.svg == ""
    assert figure.dot.startswith("digraph {")
    assert "candidate" in figure.text
    assert figure._repr_mimebundle_() == {"text/plain": figure.text}


def test_system_graphviz_is_preferred_to_the_python_package(
    monkeypatch: pytest.MonkeyPatch,
):
    installed: set[str] = set()
    monkeypatch.setattr(
        layouts, "which", lambda name, path=None: name if name in installed else None
    )
    assert find_graphviz() is None
    installed.add("graphviz-pure")
    assert find_graphviz() == "graphviz-pure"
    installed.add("dot")
    assert find_graphviz() == "dot"


def test_special_characters_are_quoted_for_dot():
    nasty = 'a "b" \\ -> {c}; <d>'
    figure = Graph(
        "t",
        "d",
        (GraphBox(nasty, (nasty,)), GraphBox("x", ("x",))),
        (GraphArrow(nasty, "x", nasty),),
    ).figure()
    assert nasty in svg_texts(figure.svg)


def test_layout_coordinates_start_at_the_upper_left():
    plain = 'graph 1 1 2\nnode "a b" 0.5 1.75 1 0.5 "a b" solid box black lightgrey\n' + (
        'edge "a b" "a b" 4 0 2 0 1 1 1 1 \\\n0 "why so" 0.5 1 solid black\nstop\n'
    )
    placed = parse_layout(plain)
    assert placed.centres == {"a b": (36, 18)}
    assert placed.routes[0].points == ((0, 0), (0, 72), (72, 72), (72, 144))
    assert placed.routes[0].label_at == (36, 72)


def test_invalid_dot_raises_an_error():
    with pytest.raises(subprocess.CalledProcessError):
        layout("this is no graph")
