"""The Textual application, in five parts.

    key or click -> Application -> StageInput, Commands -> UiState -> PaneScreen
                    routes it      act on it               changes    draws it

Modules, in reading order: `state`, `commands`, `stage_input`, `pane_screen`, `application`.
"""

from learnetcd_tui.app.application import QUIT_KEYS, Application

__all__ = ["QUIT_KEYS", "Application"]
