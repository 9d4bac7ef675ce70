"""One run in the TUI uses both APIs, a lock, a new member, a backup and a saved file."""

import pytest

from tests.tui.screen_helpers import ELECTION, SMALL, tiny_app
from tests.tui.terminal_user import use


async def command(user, line):
    await user.type("$", line, "enter")
    return user.screen


@pytest.mark.parametrize("size", [SMALL, (180, 50)], ids=["80x24", "180x50"])
def test_one_run_does_everything_and_is_then_reopened_and_rewound(size, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))

    async def first_session(user):
        await user.type(*ELECTION)
        assert "201 Created" in await command(user, "set /color red --ttl 60")
        assert "Client 1's lock db: db/" in await command(user, "lock db")
        assert "Now start S4" in await command(user, "member add m4 --peer-urls=http://m4:2380")
        await user.type("U")
        screen = await command(user, "member list -w table")
        assert all(f"| {cell} |" in screen for cell in ("IS LEARNER", "http://m4:2380"))
        run = user.app.controller.run
        old_leader = run.moment.leader
        await user.type("escape", "K")
        assert f"The leader {old_leader} crashes" in user.screen
        while not run.moment.leader:
            await user.type("right")
        assert "Snapshot saved at b.db" in await command(user, "snapshot save b.db")
        await user.type("w", "all.run", "enter")
        return run

    first = use(tiny_app(), first_session, size)
    assert [path.name for path in tmp_path.glob("*.*")] == ["all.run"]

    async def second_session(user):
        run = user.app.controller.run
        assert user.app.player.notice == ""
        assert [beat.caption for beat in run.beats()] == [beat.caption for beat in first.beats()]
        assert run.moments[-1].jobs == first.moment.jobs
        await user.type("end")
        assert "Ctrl+C end Client 1's lock db" in user.screen
        await command(user, "rm /color; snapshot restore b.db")
        assert "red" in (await command(user, "get /color --quorum")).split()
        await user.type("home")
        assert run.names == ("S1", "S2", "S3")
        assert "Ctrl+C" not in user.screen
        while not (run.moment.jobs[1:] and run.moment.jobs[1].output):
            await user.type("right")
        await user.type("ctrl+c")  # which changes the past
        assert run.moment.jobs[1].exit_code == 0
        assert not run.moment.states[run.moment.leader].keyspace.current

    use(tiny_app("all.run"), second_session, size)
