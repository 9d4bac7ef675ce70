"""Give each terminal cell the members that its place in the chapter assumes.

A chapter's `{terminal}` blocks build on each other, but a reader may skip a cell or run it twice.
Unless a cell directly follows the last one, it gets new members, on which the earlier blocks run
first.
"""

import re
from collections.abc import Iterator, Sequence

from learnetcd.view_model.transcript_format import with_real_ids
from learnetcd_lessons.content.lesson import TerminalPart
from learnetcd_lessons.content.transcripts import MEMBERS, typed_lines
from learnetcd_lessons.jupyter.real_members.members import Members
from learnetcd_lessons.jupyter.real_members.shell import Shell

DISCARDED = "(The earlier members are gone, with any keys and files that you added.)"


class Sessions:
    """The terminal sessions of one notebook, of which one is open at a time."""

    def __init__(self, blocks: Sequence[TerminalPart]) -> None:
        self._blocks = blocks
        self._shell: Shell | None = None
        self._finished: list[TerminalPart] = []
        """The blocks that have run on the current members."""

    def run(self, commands: str) -> Iterator[str]:
        """Run the reader's own commands on the current members, or else on three new ones."""
        if not self._is_open():
            if self._shell is not None:
                yield DISCARDED
            yield from self._start(MEMBERS["three"])
        yield from self._run(commands)

    def run_block(self, number: int, commands: str) -> Iterator[str]:
        """Run commands in place of a block, which is counted from 1."""
        block = self._blocks[number - 1]
        earlier = [other for other in self._blocks[: number - 1] if other.server == block.server]
        if not (earlier and earlier == self._finished and self._is_open()):
            # In order, a change of members is part of the chapter, and needs no explanation.
            in_order = bool(self._finished) and self._finished[-1] is self._blocks[number - 2]
            if self._shell is not None and not (in_order and self._is_open()):
                yield DISCARDED
            yield from self._start(MEMBERS[block.server])
            if earlier and not in_order:
                yield "(Repeating earlier cells as printed, to set up what this one expects.)"
            for other in earlier:
                list(self._run(typed_lines(other), other.text))
        self._finished = []  # if the cell is interrupted, the next one starts over
        yield from self._run(commands, block.text)
        self._finished = [*earlier, block]

    def with_documented_ids(self, text: str) -> str:
        """Replace the IDs that the current members have printed by those in the chapter."""
        assert self._shell is not None, "the members have been started"
        text = re.sub(r"Member +(?=[0-9a-f])", "Member ", text)  # etcdctl pads a shorter ID
        return with_real_ids(text, {real: shown for shown, real in self._shell.ids.items()})

    def close(self) -> None:
        """Kill the members."""
        if self._shell is not None:
            self._shell.members.close()
        self._shell = None
        self._finished = []

    def _is_open(self) -> bool:
        return self._shell is not None and self._shell.members.keep_alive()

    def _start(self, size: int) -> Iterator[str]:
        self.close()
        members = Members(size)
        noun = "a real member" if size == 1 else "real members"
        yield f"(Starting {noun} in a new folder: {', '.join(members.founders)}.)"
        try:
            members.start_all()
        except BaseException:
            members.close()
            raise
        self._shell = Shell(members)

    def _run(self, commands: str, transcript: str = "") -> Iterator[str]:
        assert self._shell is not None, "the members have been started"
        return self._shell.run(commands, transcript)
