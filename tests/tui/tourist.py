"""A newcomer who does what the tour says, in either edition."""

from learnetcd_tui.players import tour


async def follow_tour(user, hints=None):
    """Press the first key that each hint names, and return the kinds of the beats."""
    kinds = []
    boxes = 0
    while not (hint := user.app.state.hint).startswith(tour.COMPLETE):
        board = user.app.state.view.beat.board
        if board is not None and (board.is_replay or not hint.startswith("Tour")):
            boxes += 1  # each has its own line below the caption
            assert boxes < 20, kinds
            await user.type("right")
            continue
        assert hint.startswith("Tour"), kinds
        assert len(kinds) < 40, hint
        assert " ".join(hint.split()) in " ".join(user.screen.split()) or user.app.state.notice
        if hints is not None:
            hints.append(hint)
        key = hint.lower().partition("press ")[2].split()[0].removeprefix("shift-")
        names = {
            "→": "right",
            "→.": "right",
            "p,": "P enter",
            "←": "left",
            "esc": "escape",
            "↑": "up enter",
            "tab": "tab",
        }
        await user.type(*names.get(key, key.upper()).split())
        kinds.append(user.app.state.view.beat.kind)
    return kinds
