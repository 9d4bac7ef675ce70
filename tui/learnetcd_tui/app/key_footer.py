"""The footer, whose keys change with almost every step."""

from itertools import zip_longest
from typing import Any

from textual.screen import Screen
from textual.widgets import Footer


class KeyFooter(Footer):
    """Relabels its keys, since mounting new ones would cost more than the rest of a step."""

    def __init__(self) -> None:
        super().__init__(show_command_palette=False, compact=True)

    def bindings_changed(self, screen: Screen[Any]) -> None:
        """Show the screen's active bindings."""
        bindings = [active.binding for active in screen.active_bindings.values()]
        keys: list[Any] = list(self.children)  # Textual does not export their class
        if len(bindings) > len(keys):
            super().bindings_changed(screen)
            return
        for key, binding in zip_longest(keys, bindings):
            key.display = binding is not None
            if binding and (key.key, key.description) != (binding.key, binding.description):
                key.key = binding.key
                key.key_display = binding.key_display
                key.description = binding.description
                key.refresh(layout=True)
