"""The words on arrows and notes. Paper has no meter beside them, and no help for a symbol."""

from __future__ import annotations

import re
from collections.abc import Sequence

from learnetcd.stepping.labels import fit_label
from learnetcd.stepping.stage import Beat
from learnetcd.stepping.stage.diagram.model import Arrow, Note
from learnetcd.stepping.stage.occurrences import BY_LEASE, OLD_TERM
from learnetcd.views.figures.whole_scene.remarks import author_labels
from learnetcd.views.figures.whole_scene.thinning import changes_in, sent_in

MAX_LABEL_LENGTH = 32

BY_KIND = {"heartbeat-reply": "reply", "ballot": "yes", "crossed-ballot": "no", "ack": "ack"}
PLURALS = {"heartbeat": "{} heartbeats", "reply": "replies"}
BY_PATTERN = {
    r"♥.*": "heartbeat",
    r"have (\d+)\?": r"have entry \1?",
    r"commit \d+": "committed",
    r"✓ read": "read index",
    rf"{OLD_TERM}|reply: term \d+": "your term is old",
}
"""For the labels of messages that carry no entries."""


class Wording:
    """Words the marks of one scene, given its beats from the opening on."""

    def __init__(self, beats: Sequence[Beat]) -> None:
        self._changes = {change.id: change for change in changes_in(*beats)}
        self._read_kinds = {sent.id: sent.read_kind for sent in sent_in(*beats)}
        self._shows_terms = beats[0].after.shows_terms
        clients = (client for beat in beats for client in beat.after.clients)
        self.stale = {f"response-{client.id}" for client in clients if client.state == "stale"}
        """The IDs of the responses to stale reads."""

    def of_arrow(self, arrow: Arrow) -> str:
        """A message's label."""
        label = BY_KIND.get(arrow.kind, arrow.label)
        if arrow.kind in ("heartbeat", "other"):
            for pattern, words in BY_PATTERN.items():
                label = re.sub(f"^(?:{pattern})$", words, label)
        elif arrow.kind == "response" and arrow.receiver != "client":  # its lane says whose it is
            label = label.partition(" (to ")[0]
        if arrow.repeats > 1 and label in PLURALS:  # a times sign would look like a loss
            return PLURALS[label].format(arrow.repeats)
        # A scene that hides terms is for beginners, who know only one kind of read.
        read_kind = self._read_kinds.get(arrow.id, "") if self._shows_terms else ""
        remark = "(stale)" if arrow.id in self.stale else arrow.remark
        return f"{read_kind} {_plain(label)} {remark}".strip()

    def is_candidacy(self, note: Note) -> bool:
        """Whether a member votes for itself. A forced pre-vote has no term, and is no vote."""
        if note.kind == "forced":
            return bool(self._changes[note.id].term)
        return note.kind in ("timed-out", "campaigned")

    def of_note(self, note: Note, beat: Beat) -> str:
        """A note's text, with the count that decided it."""
        change = self._changes[note.id]
        term = change.term if self._shows_terms else 0
        if change.indexes and " " in change.object:
            note = note._replace(object=f"“{note.object}”")
        match note.kind:
            case "saved" if len(change.indexes) > 1:
                return f"saves {len(change.indexes)} entries"
            case "gave-up" if any(cause.startswith("rejection-") for cause in change.causes):
                return "loses: no majority"
            case "elected" if change.tally:
                return f"{f'wins term {term}' if term else 'elected'}: {change.tally} votes"
            case "committed" if change.tally:
                return f"{_plain(note.text)}: {change.tally}"
            case "confirmed-read" if change.tally == BY_LEASE:
                return "trusts its clock, asks nobody"
            case "confirmed-read" if change.tally.startswith("1 of"):
                return "asks nobody"
            case "confirmed-read" if change.tally:
                return f"{change.tally} confirm the leader"
            case "reconfigured" if change.tally:
                return f"a majority is {change.tally}"
            case "started" if any(
                one.id == note.party and one.status == "crashed" and one.term
                for one in beat.before.members
            ):
                return "restarts, reads its disk"
            case "learned-commit":
                return _plain(note.text.replace("learns ✓", "commits", 1))
            case "forced" | "stepped-down":
                return f"{note.short_text}: term {term}" if term else note.short_text
            case "timed-out" if not self._shows_terms:
                return note.short_text
            case "paused" if isinstance(note.party, int):  # the author may say what it stands for
                return dict(author_labels(beat)).get(beat.after.name(note.party), note.short_text)
            case "no-response" if note.party != "client":
                return note.short_text
        return _plain(note.text)


def network_words(description: str) -> str:
    """Spell out a description such as `cut: S2→S1 S3→S1`."""
    listed = re.sub(r"(?<=\d) (?=S\d+[→\N{EN DASH}])", ", ", description)
    listed = listed.replace("cut: ", "no link: ")
    return re.sub("^healed$", "network healed", listed.replace("→", " to "))


def _plain(words: str) -> str:
    return fit_label(re.sub("^[✓✗✕★‖] ", "", words), MAX_LABEL_LENGTH)
