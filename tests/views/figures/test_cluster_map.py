"""The cluster map: nothing that a view holds is missing in the picture, nor in its words."""

import re
import xml.etree.ElementTree as ElementTree
from dataclasses import replace

import pytest

from learnetcd import Cluster
from learnetcd.old_names.figures.cluster_map import (
    cluster_map,
    logs_picture,
    ring_picture,
    timeline_picture,
)
from learnetcd.old_names.figures.members import MemberShape
from learnetcd.old_names.figures.ring import CORNER_HEIGHT, HEIGHT, WIDTH
from learnetcd.stepping.session.session import Session
from learnetcd.views.figures.canvas.symbols import for_screen_reader
from tests.views.figures.drawings import svg_texts

CROSS = 'stroke-linecap="round"'
SCENES = ("cut-leader", "figure7-f", "grow-from-one", "lost-vote", "one-way-cut", "snapshot")


def play_scene(scene: str) -> Session:
    session = Session.open(scene)
    for line in session.script():
        session.act(line)
    return session


def sampled_views(scene: str):
    """Every tenth step of a scene."""
    session = play_scene(scene)
    for step in range(0, session.view().length + 1, 10):
        session.seek(step)
        yield session.view()


def attribute_values(svg: str, attribute: str) -> list[str]:
    root = ElementTree.fromstring(svg)
    return [element.get(attribute, "") for element in root.iter() if element.get(attribute)]


@pytest.mark.parametrize("scene", SCENES)
def test_each_member_and_the_end_of_the_logs_are_drawn(scene: str):
    for view in sampled_views(scene):
        texts = set(svg_texts(cluster_map(view).svg))
        assert {member.name for member in view.members} <= texts
        last_index = max(member.last_index for member in view.members)
        assert last_index == 0 or str(last_index) in texts


def test_a_cluster_draws_the_players_picture_with_whole_entries():
    cluster = Cluster(3)
    cluster.put("color", "green")
    figure = cluster.draw()
    assert svg_texts(figure.svg).count("color=green") == 4  # three logs, and the leader's store
    assert "✓ OK" in svg_texts(figure.svg)
    assert "2 color=green t1" in figure.text


@pytest.mark.parametrize(("key", "count"), [("x", 7), ("x", 12), ("/services/web/address", 12)])
def test_a_drawing_grows_to_show_twelve_entries_at_full_size(key, count):
    cluster = Cluster(3)
    for number in range(count):
        cluster.put(key, str(number))
    svg = cluster.draw().svg
    texts = svg_texts(svg)
    logs = texts[: texts.index("Stores")]
    assert all(logs.count(f"{key}={number}") == 3 for number in range(count))
    root = ElementTree.fromstring(svg)
    assert root.get("viewBox").split()[2] == root.get("width")


def test_a_drawing_of_figure_7_has_no_gap():
    rows = [
        "1114455666",
        "111445566",
        "1114",
        "11144556666",
        "111445566677",
        "1114444",
        "11122233333",
    ]
    texts = svg_texts(Cluster.from_logs([list(map(int, row)) for row in rows]).draw().svg)
    assert "".join(text[1] for text in texts if re.fullmatch(r"t\d", text)) == "".join(rows)


def test_a_drawing_shows_who_voted_for_whom():
    cluster = Cluster(3)
    cluster.put("x", "1")
    assert svg_texts(cluster.draw().svg).count(f"voted for {cluster.leader}") == 2


@pytest.mark.parametrize("scene", SCENES)
def test_the_text_matches_the_picture(scene: str):
    for view in sampled_views(scene):
        text = cluster_map(view).text
        for member in view.members:
            assert re.search(rf"^{member.name} . {member.role}|learner, ", text, re.MULTILINE)
            for entry in member.entries(max(1, member.last_index - 3), member.last_index):
                assert f"{entry.index} {entry.text} t{entry.term} " in text
        for packet in view.packets:
            assert packet.text in text


def test_the_svg_has_a_title_and_description_for_screen_readers():
    figure = cluster_map(Session.open(members=3, seed=7).view(), ["Nothing has happened yet."])
    root = ElementTree.fromstring(figure.svg)
    assert root.get("role") == "img"
    assert root[0].text == "3 members, profile paper, at 0 ms, step 0"
    assert root[1].text == for_screen_reader(figure.text)
    assert "Nothing has happened yet." in figure.text


def test_the_ring_has_no_logs_and_the_logs_have_no_ring():
    session = Session.open(members=3)
    for line in ("elect S1", "put S1 x=4", "settle"):
        session.act(line)
    view = session.view()
    words = {"leader", "follower", "x=4"}
    assert words & set(svg_texts(ring_picture(view, chosen=1))) == {"leader", "follower"}
    assert words & set(svg_texts(logs_picture(view))) == {"x=4"}
    assert ">leader<" in MemberShape(view.members[0], {1: (50, 50)}, 1000, is_selected=True).draw()


def test_a_partition_appears_in_both_svg_and_text():
    session = Session.open(members=3)
    session.cut("1|23")
    assert cluster_map(session.view()).svg.count(CROSS) == 2
    assert "cut 1|23" in cluster_map(session.view()).text
    session.heal()
    session.cut("1>3")
    assert cluster_map(session.view()).svg.count(CROSS) == 1
    assert "cut S1⇏S3." in cluster_map(session.view()).text


def test_a_violation_is_shown_in_capitals():
    view = replace(Session.open().view(), violated=("one leader per term",))
    figure = cluster_map(view)
    assert "VIOLATED: one leader per term" in figure.text
    assert "VIOLATED: one leader per term" in "".join(ElementTree.fromstring(figure.svg).itertext())


@pytest.mark.parametrize("members", range(1, 8))
def test_every_size_of_cluster_has_a_picture_inside_its_frame(members: int):
    session = Session.open(members=members, seed=3)
    session.run_until("election")
    root = ElementTree.fromstring(ring_picture(session.view()))
    ring = root.find(".//{*}svg")
    assert float(ring.get("height")) + CORNER_HEIGHT <= float(root.get("height")) == HEIGHT
    discs = ring.findall("./{*}g/{*}circle/..")
    assert len(discs) >= members
    for disc in discs:
        x, y = map(float, re.findall(r"[-\d.]+", disc.get("transform")))
        assert 30 < x < WIDTH - 30
        assert 30 < y < float(ring.get("height")) - 30


def test_the_timeline_has_the_marks_and_the_other_branches():
    session = Session.open(members=3, seed=7)
    session.run_until("leader")
    session.seek(3)
    session.crash(1)
    svg = timeline_picture(session.view(), session.landmarks(), session.branches())
    texts = {element.text for element in ElementTree.fromstring(svg).iter()}
    assert {"e", "f", "▲", "┬ main"} <= texts
    assert "branch main" in attribute_values(svg, "data-target")
    assert {f"step {step}" for step in range(5)} <= set(attribute_values(svg, "data-target"))
