"""The staircase of probes says what happened in the run."""

from dataclasses import replace

import pytest

from learnetcd.errors import UserError
from learnetcd.old_names.figures.probes import draw_probes
from learnetcd.stepping.session.run_tree import Origin, start_history
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language import library
from tests.views.figures.drawings import parse_svg, svg_texts


def repair_session(name: str, *, skip_terms: bool = True) -> Session:
    """A scene, played to its end and wound back to its beginning."""
    scene = library.load_scene(name)
    setup = replace(scene.setup, knobs=(*scene.setup.knobs, ("skip_terms", skip_terms)))
    session = Session(start_history(setup, Origin(name, scene.start)))
    first = session.view().step
    for command in scene.commands:
        session.act(command.text)
    session.act("settle")
    session.seek(first)
    return session


def test_figure_compares_backtracking_by_entry_and_by_term():
    runs = {
        "entries": repair_session("figure7-f", skip_terms=False),
        "terms": repair_session("figure7-f"),
    }
    figure = draw_probes(runs, leader=2, follower=3)
    assert figure.text.endswith(
        "entries: S3 rejects the entries after 10, 9, 8, 7, 6, 5, 4. "
        "Then S3 accepts the entries after 3.\n"
        "terms: S3 rejects the entries after 10. Then S3 accepts the entries after 3.\n"
    )
    drawn = svg_texts(figure.svg)
    assert (drawn.count("✕"), drawn.count("✓")) == (8, 2)
    assert "S3 rejects the entries after 10. Then" in (parse_svg(figure.svg)[1].text or "")


def test_a_matching_first_probe_is_accepted():
    session = Session.open()
    session.act("elect S1")
    session.act("settle")
    session.seek(0)
    figure = draw_probes({"empty logs": session}, leader=1, follower=2)
    assert "empty logs: S2 accepts the entries after 0 on the first attempt.\n" in figure.text


def test_a_run_without_a_matching_probe_is_rejected():
    with pytest.raises(UserError, match="S1 never finds where S2's log matches"):
        draw_probes({"nothing happens": Session.open()}, leader=1, follower=2)
