"""What is wrong with a method, and the run that shows it."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from learnetcd.tiny_judge.comparison import Difference
from learnetcd.view_model.model import Beat, Waypoint

SAFETY_CHAPTER = 8
"""The chapter that names Raft's safety properties."""
HARMS = {
    "Election Safety is violated": "One term has two leaders",
    "Leader Completeness is violated": "A committed write is lost",
    "Leader Append-Only is violated": "A leader loses an entry",
    "State Machine Safety is violated": "A member commits the wrong entries",
    "Durability is violated": "A member loses what it had promised to keep",
    "Monotonic terms is violated": "A term goes backward",
    "Progress is violated": "The cluster is stuck",
}


@dataclass(frozen=True, slots=True)
class Mistake:
    """The first failure that a check has found."""

    text: str
    title: str = ""
    beats: Sequence[Beat] = ()
    """Empty if the text describes a single call."""
    difference: Difference | None = None
    """A run of the store alone."""

    def in_plain_words(self) -> Mistake:
        """Name the harm instead of the violated property."""
        if self.title not in HARMS:
            return self
        harm = HARMS[self.title]
        *beats, last = self.beats
        caption = last.caption.replace(self.title, harm)
        after = replace(last.after, violation=harm)
        last = replace(last, caption=caption, after=after, waypoints=(Waypoint(after, after),))
        return Mistake(self.text.replace(self.title, harm), harm, [*beats, last])
