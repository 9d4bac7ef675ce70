"""The picture of the disks: what is left of the line is what a crash leaves."""

from learnetcd.stepping.session.session import Session
from learnetcd.views.figures.exported.disks import disks
from tests.views.figures.drawings import SVG, parse_svg, svg_texts


def test_the_fsync_line_precedes_the_first_unsynced_record():
    session = Session.open("crash-durability")
    for command in session.script()[:4]:
        session.act(command)
    figure = disks(session.view())
    assert "S1: term 1, vote S1 | entry 1@1 x=1 | entry 2@1 y=2 || fsync || entry 3@1 z=3;" in (
        figure.text
    )
    assert "a crash now would leave term 1, vote S1, x=1, y=2." in figure.text
    dashed = [
        box for box in parse_svg(figure.svg).iter(f"{SVG}rect") if box.get("stroke-dasharray")
    ]
    assert len(dashed) == 3
    assert svg_texts(figure.svg).count("z=3") == 2, "S3 has not heard of it"


def test_a_crashed_member_shows_what_its_disk_kept():
    session = Session.open("crash-durability")
    for command in session.script()[:5]:
        session.act(command)
    assert (
        "fsync || nothing; its disk holds term 1, vote S1, x=1, y=2." in disks(session.view()).text
    )
