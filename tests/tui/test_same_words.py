"""The terminal and the SVG stills say what the browser is sent, for each kind of request."""

import html
import re
from collections.abc import Iterable

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd.views.figures.images.stage_still import draw_beat
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd_tui.painters.caption import draw_caption
from learnetcd_tui.painters.picture import draw_picture
from learnetcd_tui.players.session_player import SessionPlayer
from tests.tui.tabs_host import page_text, subject_of

WRITE = ("request", "write")
REQUESTS = {
    "put y 2": ("v3", WRITE),
    "del x": ("v3", WRITE),
    "lease grant 60": ("v3", ("request", "lease")),
    "lease list": ("v3", ("",)),
    "get x": ("v3", ("read",)),
    "get x --endpoints S2": ("v3", ("read",)),
    "get x --consistency s": ("v3", ("local-read",)),
    "watch x --rev 1 &": ("v3", ("notify",)),
    "put S2 y=2": ("v2", WRITE),
    "get S2 x": ("v2", ("local-read",)),
    "get S2 x quorum": ("v2", ("quorum-read",)),
    "get S2 x index": ("v2", ("read",)),
    "watch S2 x": ("v2", ("watch",)),
}
"""By request: its API, and the topics of its own beats."""


def bridge_after(request: str) -> tuple[StageBridge, int]:
    """A cluster that has served a request, and the number of the request's first beat."""
    api = REQUESTS[request][0]
    session = Session.open(api=api)
    for line in ("elect S1", "put S1 x=1", "settle"):
        session.act(line)
    bridge = StageBridge(Controller(session))
    bridge.execute({"do": "show", "picture": "raft"})
    first = bridge.stage.view().number + 1
    if api == "v3":
        bridge.execute({"do": "run", "words": f"etcdctl {request}"})
    else:
        session.act(request)
        while bridge.stage.view().beat.after.clients[-1].state == "waiting":
            bridge.execute({"do": "next"})
    return bridge, first


def words_of(frame: dict) -> list[str]:
    """What the browser draws in a wide window, as far as it fits in the client's box."""
    clients = frame["clients"][-1:] if frame["shows_client"] else []
    return [one["status"][:12] for one in (*frame["members"], *clients)]


def terminal_rows(controller: Controller, width: int, height: int) -> list[str]:
    """The picture, the caption and the tab Why."""
    state = SessionPlayer(controller, animates=False).state()
    lines = [*draw_picture(state, width, height), *draw_caption(state)]
    return [*(line.text for line in lines), page_text("why", subject_of(controller), width=60)]


def one_line(texts: Iterable[str]) -> str:
    return " ".join(" ".join(texts).split()).replace("LEADER", "leader")


@pytest.mark.parametrize("request_text", REQUESTS)
def test_all_views_use_the_same_words_for_a_request(request_text: str):
    bridge, first = bridge_after(request_text)
    _, reasons = REQUESTS[request_text]
    script, stage = bridge.script(), bridge.stage
    beats = script["beats"][first - script["first"] :]
    for number, beat in enumerate(beats, first):
        view = stage.seek(number)
        terminal = one_line(terminal_rows(bridge.controller, 200, 60))
        image = html.unescape(one_line(re.findall(">([^<]+)<", draw_beat(view.beat, 960)[0])))
        counts = [meter.wordings[-1] for meter in view.beat.after.meters if not meter.reached]
        statuses = words_of(beat["after"])
        for words in (beat["caption"], beat["why"], *counts, *statuses):
            assert words in terminal
        assert [words for words in words_of(beat["after"]) if words not in image] == []
        for meter in beat["after"]["meters"]:
            assert any(words in image for words in meter["wordings"][:2])  # with its whole heading

    own = [beat for beat in beats if beat["kind"] in ("request", "response")]
    assert {beat["topic"] for beat in own} == set(reasons)
    assert all(beat["after"]["shows_client"] for beat in own)
    kinds = {meter["kind"] for beat in beats for meter in beat["after"]["meters"]}
    assert ("read" in kinds) == (reasons == ("read",))


@pytest.mark.parametrize("width", [60, 80, 120])
def test_a_narrow_terminal_shortens_a_read_without_calling_it_a_write(width: int):
    bridge, _ = bridge_after("get x")
    view = bridge.stage.view()
    terminal = "\n".join(terminal_rows(bridge.controller, width, 20)[:-1])
    (meter,) = view.beat.after.meters
    assert meter.heading in terminal
    assert meter.text in terminal
    assert not re.search("copies|: committed", terminal)
