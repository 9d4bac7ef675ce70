"""The cluster map: nothing that a view holds is missing in the picture, nor in its words."""

import re
import xml.etree.ElementTree as ElementTree
from dataclasses import replace

import pytest

from learnetcd.figures.cluster_map import (
    cluster_map,
    logs_picture,
    ring_picture,
    timeline_picture,
)
from learnetcd.figures.geometry import HEIGHT
from learnetcd.figures.logs import COLUMNS, first_column
from learnetcd.figures.symbols import for_screen_reader
from learnetcd.session.session import Session, StepSize
from learnetcd.session.views import EntryView, Mark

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
def test_each_element_has_a_unique_id(scene: str):
    for view in sampled_views(scene):
        found = attribute_values(cluster_map(view).svg, "data-id")
        assert len(found) == len(set(found))
        assert {f"member-{member.id}" for member in view.members} <= set(found)
        assert {f"timer-{member.id}" for member in view.members if member.timer} <= set(found)
        for packet in view.packets:
            assert (
                f"message-{packet.link[0]}-{packet.link[1]}-{packet.number}-{packet.copy_number}"
                in found
            )
        for member in view.members:
            longest = max(member.last_index for member in view.members)
            for entry in member.entries(first_column(longest, COLUMNS), member.last_index):
                assert f"entry-{member.id}-{entry.index}-{entry.term}" in found


@pytest.mark.parametrize("members", range(1, 8))
def test_the_votes_of_each_candidate_are_inside_the_picture(members: int):
    session = Session.open(members=members)
    for member in range(1, members + 1):
        session.time_out(member)
    root = ElementTree.fromstring(ring_picture(session.view()))
    for group in root.iter():
        if group.get("class") == "member":
            middle = float(re.findall(r"[\d.]+", group.get("transform", ""))[1])
            for paper in group.findall("./*/*[@height]"):
                top = middle + float(paper.get("y", ""))
                assert 0 < top < top + float(paper.get("height", "")) < HEIGHT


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


def test_element_ids_are_stable_between_steps():
    session = Session.open(members=3, seed=7)
    session.forward(StepSize.CHANGE)
    before = set(attribute_values(ring_picture(session.view()), "data-id"))
    session.forward()
    after = set(attribute_values(ring_picture(session.view()), "data-id"))
    gone, new = before - after, after - before
    assert {element_id for element_id in gone if element_id.startswith("message")} == {
        "message-2-1-1-0"
    }  # arrived
    assert {element_id for element_id in new if element_id.startswith("message")} == {
        "message-1-2-1-0"
    }  # the answer


def test_roles_and_marks_do_not_rely_on_color_alone():
    texts = [
        element.text for element in ElementTree.fromstring(ring_picture(view_of_all_marks())).iter()
    ]
    assert {"◆ S1", "● S2"} <= set(texts)
    svg = logs_picture(view_of_all_marks())
    texts = [element.text for element in ElementTree.fromstring(svg).iter()]
    assert {"·", "▪", "▣", "█"} <= set(texts)
    assert {"· stored", "▪ durable", "▣ committed", "█ applied"} <= set(texts)
    assert len(re.findall("<rect [^>]*stroke-dasharray", svg)) == texts.count("·") == 1


def view_of_all_marks():
    """An entry of each kind in the logs of a cluster."""
    view = play_scene("cut-leader").view()
    entries = tuple(
        EntryView(index, 1, f"x={index}", mark, conflicts=False, changed=False)
        for index, mark in enumerate(Mark, start=1)
    )
    leader, *others = view.members
    leader = replace(leader, role="leader", last_index=4, entries=lambda first, last: entries)
    return replace(view, members=(leader, replace(others[0], role="follower"), *others[1:]))


def test_changed_values_have_a_star():
    session = Session.open(members=3, seed=7)
    session.forward(StepSize.CHANGE)
    assert "*candidate" in ring_picture(session.view())
    assert "*term 1" in ring_picture(session.view())


def test_a_partition_appears_in_both_svg_and_text():
    session = Session.open(members=3)
    session.cut("1|23")
    assert cluster_map(session.view()).svg.count("the link is cut") == 2
    assert "cut 1|23" in cluster_map(session.view()).text
    session.heal()
    session.cut("1>3")
    assert cluster_map(session.view()).svg.count("the link is cut") == 1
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
    width, height = float(root.get("width", "0")), float(root.get("height", "0"))
    for element in root.iter():
        if found := re.fullmatch(r"translate\((.*),(.*)\)", element.get("transform", "")):
            x, y = map(float, found.groups())
            assert 40 < x < width - 40
            assert 40 < y < height - 40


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


def test_the_window_of_a_long_log_moves_by_half_its_width():
    assert [first_column(last, 8) for last in (0, 8, 9, 12, 13)] == [1, 1, 5, 5, 9]
    assert first_column(100, 8) + 7 >= 100
