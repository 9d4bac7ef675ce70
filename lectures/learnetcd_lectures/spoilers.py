"""Spoilers: the parts of the picture that would answer a question before the class does.

The stage shows facts, such as members, logs and messages, and it comments on them. A lecture
always shows the facts, but it withholds these comments:

    the cross on an entry that will be overwritten      until the scene's last vote has closed
    the meters that count votes, or copies              until a vote on their first majority closes
    warnings: a red card, a violated invariant          until the next vote has closed
    that an edit commits what is on no disk             until the next vote has closed
    all meters, and the caption                         while the class votes
    the caption                                         at an answer that the run did not decide
    labels, and a board's note on a failed request      while the class votes
    the mark on an outdated leader                      while the class votes
    a crashed member's vote, and delivered messages     while the class votes
    on a board, the violation of an earlier step        always
    the comments in the code                            until the next vote has closed
    the scene's title                                   always

They are removed from the data, so the projector, the phones and the terminal all agree. Some
questions hide the whole picture (`QuestionPart.hides_picture`). During a vote on an edit, that edit
takes the place of the caption.
"""

from dataclasses import dataclass, replace

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.pictures.kubernetes.cards import ETCD_ROW
from learnetcd.view_model.facts.boards import describe_rows
from learnetcd.view_model.facts.meters import is_ruled_out
from learnetcd.view_model.focus.logs import with_log_grid
from learnetcd.view_model.focus.nouns import colored, element_looks
from learnetcd.view_model.model import Beat, Client, Frame, Member, Meter, StageView, map_frames
from learnetcd.view_model.model.board import (
    AuthorNote,
    Board,
    BoardArrow,
    BoardRow,
    FaultText,
    Line,
    Text,
    Tile,
    Tone,
)
from learnetcd.view_model.model.sentence import Sentence
from learnetcd.views.pages.code import without_comments
from learnetcd.views.pages.page import Block, Code, Heading, Page
from learnetcd_lectures.evidence import with_evidence

METER_KINDS = frozenset({"votes", "commit", "read"})


@dataclass(frozen=True, slots=True)
class Spoilers:
    """What to withhold at one place in a lecture."""

    title: str = ""
    """The title that replaces the scene's own."""
    meters: frozenset[str] = frozenset()
    """The kinds of meters."""
    conflicts: bool = False
    """Whether to hide the crosses on entries that will be overwritten."""
    is_voting: bool = False
    warnings: bool = False
    """Whether to hide violations, and what is red on a board (any picture other than Raft's)."""
    earlier_violations: bool = False
    """Whether a board shows a violation only as it happens. Its evidence is in Raft's picture."""
    is_detour: bool = False
    """The lecturer has left the script, so only the title is withheld."""
    caption: bool = False
    """Whether to hide the caption after a vote too, where it would seem to explain the answer."""
    unsynced_commits: bool = False
    """Whether a committed entry is drawn as such, even if it is only in memory."""
    edit: str = ""
    """The edit that the class is voting on, in words."""

    def remove_from_code(self, page: Page) -> Page:
        """A comment or a docstring says what a line is for, and so what fails without it."""
        if not (self.warnings or self.unsynced_commits):
            return page
        blocks: list[Block] = []
        for block in without_comments(page).blocks:
            if isinstance(block, Code):
                lines = (
                    replace(one, text=one.text.partition("  # ")[0]) for one in block.code.lines
                )
                blocks.append(
                    Code(replace(block.code, lines=tuple(lines), summary="", whole_lines=()))
                )
            elif isinstance(block, Heading):
                blocks.append(block)
        return replace(page, blocks=blocks, folded=[], full=None)

    def remove_from_view(self, view: StageView) -> StageView:
        """The same view without the spoilers."""
        layers = view.layers
        if "votes" in self.meters:
            layers = tuple(layer for layer in layers if layer != "votes")
        beat = self.remove_from_beat(view.beat)
        return replace(view, title=self.title or view.title, layers=layers, beat=beat)

    def remove_from_beat(self, beat: Beat) -> Beat:
        """The same beat without the spoilers."""
        if self.is_voting:
            beat = replace(beat, caption=self.edit, why="", citation="", subjects=(), verdicts=None)
        elif self.caption:
            beat = replace(beat, caption="", subjects=())
        if self.earlier_violations and beat.board and beat.before.violation == beat.after.violation:
            beat = map_frames(beat, lambda frame: replace(frame, violation=""))
        beat = map_frames(beat, self._remove_from_frame)
        has_other_tiles = self.unsynced_commits or self.conflicts
        if has_other_tiles and not beat.board:  # a caption's words have their tiles' colors
            beat = replace(beat, caption=colored(Sentence(beat.caption), element_looks(beat.after)))
        return replace(
            beat,
            board_before=self._remove_from_board(beat.board_before),
            board=self._remove_from_board(beat.board),
        )

    def _remove_from_board(self, board: Board | None) -> Board | None:
        if board and self.warnings:
            return without_warnings(board, is_voting=self.is_voting)
        return board

    def _remove_from_frame(self, frame: Frame) -> Frame:
        members = frame.members
        if self.conflicts:
            members = tuple(map(_member_without_conflicts, members))
        if self.unsynced_commits:
            members = tuple(_member_with_commits(member, frame) for member in members)
        if self.is_voting or self.conflicts or self.meters:
            members = tuple(replace(member, notes=()) for member in members)
        if self.is_voting:
            members = tuple(replace(member, outdated=False) for member in members)
            members = tuple(one if one.up else replace(one, voted_for=0) for one in members)
            frame = replace(frame, arrived=())  # without a caption, they would seem to be in flight
        meters = tuple(meter for meter in frame.meters if meter.kind not in self.meters)
        if self.conflicts:
            meters = tuple(meter for meter in meters if not _reports_conflict(meter, frame))
        if "votes" in self.meters:
            frame = replace(frame, empty_meter=None)
        violation = "" if self.is_voting or self.warnings else frame.violation
        if self.warnings:
            frame = replace(frame, clients=tuple(map(_client_without_warning, frame.clients)))
        frame = replace(frame, members=members, meters=meters, violation=violation)
        if frame.log_grid and not frame.log_grid.is_table:
            return with_log_grid(frame)
        return frame


NO_SPOILERS = Spoilers()


def without_warnings(board: Board, *, is_voting: bool) -> Board:
    """The same board without its red text and markers, and with nothing else colored red."""
    neutral = replace(
        board,
        rows=tuple(_row_without_warnings(row, is_voting) for row in board.rows),
        tiles=tuple(map(_tile_without_warning, board.tiles)),
        lines=tuple(_recolor(line, "muted") for line in board.lines),
        markers=tuple(marker for marker in board.markers if marker.tone != "bad"),
        arrows=tuple(_recolor(arrow, "active") for arrow in board.arrows),
    )
    return board if neutral == board else replace(neutral, description=describe_rows(neutral))


def _tile_without_warning(tile: Tile) -> Tile:
    """A dashed tile is not in the store, so it must not look like one that is."""
    return _recolor(tile, "muted" if tile.style == "dashed" else "good")


def _recolor[Colored: (Tile, Line, BoardArrow)](item: Colored, tone: Tone) -> Colored:
    """Give an item another tone if it is red."""
    return replace(item, tone=tone) if item.tone == "bad" else item


def _reports_conflict(meter: Meter, frame: Frame) -> bool:
    """Whether a meter says that its entry cannot commit."""
    if meter.kind != "commit" or meter.reached:
        return False
    leader = next(member for member in frame.members if member.id == meter.owner)
    tile = leader.tile_at(meter.index)
    return tile is not None and is_ruled_out(tile, leader, frame)


def _member_without_conflicts(member: Member) -> Member:
    log = tuple(replace(tile, conflicts=False) for tile in member.log)
    return replace(member, log=log)


def _member_with_commits(member: Member, frame: Frame) -> Member:
    """One member's knowledge of a commit will do, because a follower learns of it late."""
    known = (tile for one in frame.members for tile in one.log if tile.index <= one.commit_index)
    hidden = {(tile.index, tile.term, "memory") for tile in known}
    log = (
        replace(tile, state="committed") if (tile.index, tile.term, tile.state) in hidden else tile
        for tile in member.log
    )
    return replace(member, log=tuple(log))


def _client_without_warning(client: Client) -> Client:
    if client.state == "stale":
        return replace(client, state="ok")
    return client


def _row_without_warnings(row: BoardRow, is_voting: bool) -> BoardRow:
    if card := row.card:
        tone = "plain" if card.tone == "bad" else card.tone
        lines = tuple(line for line in map(_as_fact, card.lines) if line.tone != "bad")
        if row.id == ETCD_ROW:  # the cluster's health is a fact
            lines = tuple(replace(line, tone="plain") for line in card.lines)
        row = replace(row, card=replace(card, lines=lines, tone=tone))
    if is_voting:
        row = replace(row, notes=tuple(map(_as_fact, row.notes)))
    # A refusal or a red note reports a failed request. The class must see that as it happens, so
    # it is hidden only during a vote. The row's other notes are then hidden too, because a
    # transaction's branches reveal that its comparison failed.
    is_spoiler = any(
        note.tone == "bad" or note.style == "refusal" or isinstance(note, AuthorNote)
        for note in row.notes
    )
    return replace(row, notes=()) if is_spoiler and is_voting else row


def _as_fact(line: Text) -> Text:
    """A fault is no warning, so it stays, without its color."""
    return replace(line, tone="plain") if isinstance(line, FaultText) else line


class LectureStage(Stage):
    """A stage without the spoilers, and with the `evidence` for each caption."""

    def __init__(self, session: Session, spoilers: Spoilers = NO_SPOILERS) -> None:
        """Show a run. `spoilers` can be replaced as the lecture advances."""
        super().__init__(session)
        self.spoilers = spoilers

    def view(self) -> StageView:
        """The current beat and its context."""
        view = super().view()
        return self.spoilers.remove_from_view(replace(view, beat=with_evidence(view.beat)))

    def beats(self, first: int = 0, last: int | None = None) -> tuple[Beat, ...]:
        """The known beats with the numbers `first` to `last`."""
        beats = map(with_evidence, super().beats(first, last))
        return tuple(map(self.spoilers.remove_from_beat, beats))
