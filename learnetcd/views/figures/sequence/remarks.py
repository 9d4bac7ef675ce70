"""Remarks: what a step has changed that is neither a message nor a part of a panel."""

from collections.abc import Iterator

from learnetcd.view_model.labels.entries import is_no_op
from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.layout.diagram.notes import build_note
from learnetcd.view_model.model import Beat, Frame
from learnetcd.view_model.model.board import AuthorNote, Board
from learnetcd.view_model.model.occurrences import Change, Transit
from learnetcd.view_model.model.titles import RuleOff
from learnetcd.view_model.pictures import AXIS as LOG_AXIS
from learnetcd.views.figures.sequence.glosses import Gloss
from learnetcd.views.figures.sequence.mentions import Topic, mentions
from learnetcd.views.figures.sequence.shapes import without_symbol
from learnetcd.views.figures.sequence.sheet import Sheet
from learnetcd.views.figures.sequence.steps import changes_in

COUNTED = {"votes": "votes", "commit": "copies", "read": "replies"}


def new_conditions(frame: Frame, previous: Frame | None) -> list[str]:
    """The lasting conditions that have just begun, such as a slow disk or a disabled rule."""
    if previous is None:
        return [*map(_in_words, frame.marks)]
    new = (mark for mark in frame.marks if mark not in previous.marks)
    # The step's caption says which rule.
    return ["a safety rule is now off" if isinstance(mark, RuleOff) else mark for mark in new]


def _in_words(mark: str) -> str:
    """Explain a mark such as `rule off: one-vote at S2`. Paper has no list of the rules' names."""
    if not isinstance(mark, RuleOff):
        return mark
    return f"A safety rule is turned off{mark.where}. {mark.effect}"


def cluster_changes(frame: Frame, previous: Frame | None) -> str:
    """The members' roles and the cut links, if they have changed or begin with a fault."""
    is_healthy = all(member.up for member in frame.members) and not Backdrop.of(frame).cuts
    is_known = _cluster(frame) == _cluster(previous) if previous else is_healthy
    is_healed = previous and Backdrop.of(previous).cuts and not Backdrop.of(frame).cuts
    return "" if is_known else _cluster(frame) + ("; network healed" if is_healed else "")


def _cluster(frame: Frame) -> str:
    members = ", ".join(f"{member.name}: {member.status}" for member in frame.members)
    return "; ".join(filter(None, (members, Backdrop.of(frame).describe_network())))


def add_undrawn_events(sheet: Sheet, beat: Beat, board: Board) -> None:
    """Write what a board cannot show: a pause, other requests, or a caption's vote or commit."""
    sheet.add_remark("; ".join(dict.fromkeys(_undrawn_events(beat, board))))
    if mentions(Topic.VOTE, beat) and any(change.kind == "voted" for change in changes_in(beat)):
        sheet.glosses.add(Gloss.OWN_VOTE)


def _undrawn_events(beat: Beat, board: Board) -> Iterator[str]:
    tells_of_commit = mentions(Topic.COMMIT, beat) and not board.request and board.axis != LOG_AXIS
    for item in beat.occurrences:
        match item:
            case Change(kind="paused" | "resumed", party=str(client)):
                yield f"{client}: {item.kind}"
            case Transit(phase="sent", sender=str(client), receiver=int(member)) if board.request:
                if item.id != f"request-{board.request}":
                    yield f"{client} sends “{item.label}” to {beat.after.name(member)}"
            case Change(kind="voted", party=int(member)) if mentions(Topic.VOTE, beat):
                yield f"{beat.after.name(member)} {build_note(item).text}"
            case Change(kind="committed", party=int(member)) if tells_of_commit:
                yield f"{beat.after.name(member)} commits the log entry: {item.tally} copies"
            case Change(kind="saved" | "committed" | "discarded", party=int(member)):
                is_other = item.request != board.request and not is_no_op(item.object)
                if board.request and (is_other or item.kind == "discarded"):
                    yield f"{beat.after.name(member)} {without_symbol(build_note(item).text)}"


def author_labels(beat: Beat) -> list[tuple[str, str]]:
    """The labels that the scene's author has given, each after the name of its owner."""
    labels = [(member.name, note) for member in beat.after.members for note in member.notes]
    for row in beat.board.rows if beat.board else ():
        labels += ((row.label, note.text) for note in row.notes if isinstance(note, AuthorNote))
    return list(dict.fromkeys(labels))


def open_tallies(frame: Frame) -> Iterator[tuple[str, str]]:
    """The counts that are short of a majority, each after the name of the member that counts."""
    kinds = {meter.kind for meter in frame.tally}
    for meter in frame.meters:
        if meter.kind in kinds and not meter.reached and meter.yes:
            count = f"{len(meter.yes)} of {meter.slots} {COUNTED[meter.kind]}"
            group = f"{meter.group} members: " if meter.group else ""
            yield frame.name(meter.owner), f"{group}{count}, needs {meter.needed}"
