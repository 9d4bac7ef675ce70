"""A picker: the field that a key such as `P` or `/` opens, and the choices below it.

The browser opens the field at once, so that nothing typed ahead is taken for a key. It then sends
the key and the text with each request, from which Python builds the picker again.
"""

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from learnetcd.errors import UserError


class Choice(NamedTuple):
    """One line of the list."""

    text: str
    perform: Callable[[], object]
    note: str = ""
    group: str = ""
    """Its heading, if the list has headings."""


class Picker(NamedTuple):
    """What a key offers for the text that has been typed."""

    key: str
    typed: str
    title: str
    choices: Sequence[Choice] = ()
    submit: Callable[[], object] | None = None
    """What Enter does if there are no choices."""

    def choose(self, index: int) -> None:
        """Perform a choice, or else submit the text."""
        if 0 <= index < len(self.choices):
            self.choices[index].perform()
        elif self.submit:
            self.submit()
        else:
            raise UserError(f"Nothing in that list matches {self.typed!r}.")

    def to_json(self) -> dict[str, Any]:
        """`PickerState` in `player/pane_types.d.ts`."""
        choices = [{"text": one.text, "note": one.note, "group": one.group} for one in self.choices]
        return {
            "key": self.key,
            "typed": self.typed,
            "title": self.title[:1].upper() + self.title[1:],
            "choices": choices,
            "takes_text": self.submit is not None,
        }
