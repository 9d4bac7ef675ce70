"""A program that plays `learnetcd tui` while the full edition cannot be imported.

It prints how many of our lines it has loaded. `tests/test_imports.py` runs it.
"""

import sys
from pathlib import Path

FULL_EDITION = ("etcd", "stepping.simulator", "stepping.session", "stepping.stage")


def play_tour(app):
    from learnetcd.views.figures.images.stage_still import WIDE, draw_beat
    from learnetcd_tui.players import tour
    from tests.tui.terminal_user import use
    from tests.tui.tourist import follow_tour

    async def scenario(user):
        assert {"elected", "crash", "restart"} < set(await follow_tour(user))
        for text, keys in [
            (tour.COMPLETE, ["P", "enter", "e"]),
            ("tasks take turns", ["?"]),
            (
                "Why",
                [
                    "k",
                    "d",
                    "i",
                    "tab",
                    "tab",
                    "K",
                    "right",
                    "U",
                    "tab",
                    "g",
                    "escape",
                    "w",
                    "escape",
                    "/",
                ],
            ),
            ("Actions", ["escape"]),
        ]:
            assert text in user.screen, user.screen
            await user.type(*keys)
        assert "<text" in draw_beat(user.app.state.view.beat, WIDE)[0]

    use(app, scenario)


def main():
    for name in FULL_EDITION:
        sys.modules[f"learnetcd.{name}"] = None  # importing it now raises an error

    from textual.app import App

    from learnetcd import cli
    from learnetcd_tui import main as tui

    tui.has_screen = lambda: True
    App.run = play_tour
    code = cli.main(["tui", "--no-animation"])
    ours = [module for name, module in sys.modules.items() if name.startswith("learnetcd")]
    print(sum(Path(module.__file__).read_bytes().count(b"\n") for module in ours if module))
    return code


if __name__ == "__main__":
    sys.exit(main())
