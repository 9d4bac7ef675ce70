"""Convert storyboards to and from JSON.

A *storyboard* says how the stage presents a run: its picture, captions and goals. A share code
holds only the run, so a page sends the storyboard with it.
"""

from dataclasses import astuple, replace
from typing import Any

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.stage_lines import parse_goal
from learnetcd.stepping.simulator.language.storyboard import Caption, Storyboard
from learnetcd.stepping.simulator.share import read_code
from learnetcd.stepping.stage.pictures.catalog import default_picture


def storyboard_to_json(session: Session) -> dict[str, Any]:
    """Convert the part of a session's storyboard that its run follows."""
    timeline = session.history.timeline
    decisions = map(timeline.decision, range(1, timeline.length + 1))
    storyboard = session.history.storyboard.for_run(decisions)
    picture = storyboard.picture
    if not picture and session.history.origin.scene:  # the page will not know that it is a scene
        picture = default_picture(timeline.world_at(timeline.length), is_scene=True)
    return {
        "picture": picture,
        "question": storyboard.question,
        "captions": [astuple(caption) for caption in storyboard.captions],
        "client_names": list(storyboard.client_names.items()),
        "goals": [goal.source() for goal in storyboard.goals],
        "shows_terms": storyboard.shows_terms,
        "shows_stores": storyboard.shows_stores,
        # The reader may change the run, so the storyboard keeps its own copy.
        "code": session.share_code(),
        "steps": len(storyboard.decisions),
    }


def storyboard_from_json(fields: dict[str, Any]) -> Storyboard:
    """The inverse of `storyboard_to_json`."""
    return Storyboard(
        picture=fields["picture"],
        question=fields["question"],
        captions=tuple(_caption_from_json(caption) for caption in fields["captions"]),
        client_names=dict(fields["client_names"]),
        decisions=tuple(read_code(fields["code"]).decisions[: fields["steps"]]),
        goals=tuple(map(parse_goal, fields.get("goals", ()))),
        shows_terms=fields.get("shows_terms", True),
        shows_stores=fields.get("shows_stores", False),
    )


def _caption_from_json(fields: list[Any]) -> Caption:
    """Rebuild a caption, restoring the tuples that JSON turned into lists."""
    caption = Caption(*fields)
    labels = tuple((name, text) for name, text in caption.labels)
    return replace(caption, labels=labels, subjects=tuple(caption.subjects))
