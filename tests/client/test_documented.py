"""The programs of `docs/clients.md` do what the page says."""

import asyncio
import re

import pytest

from tests.support.paths import ROOT
from tests.support.processes import OURS, Process

PAGE = (ROOT / "docs/clients.md").read_text(encoding="utf-8")
EXPECTED_OUTPUTS = (
    r"mine\n/lock me 2\n",
    r"fencing token \d+ True\n",
    r"set green (\d+)\n105: Key already exists .* \[\1\]\n101: .*\n.*\n\['green'\]\n",
)
"""What each of them prints at a new member."""


PROGRAMS = re.findall(r"```python\n(.*?)```", PAGE, re.DOTALL)


@pytest.mark.parametrize(
    ("program", "expected"), list(zip(PROGRAMS, EXPECTED_OUTPUTS, strict=True))
)
def test_documented_program_prints_the_expected_output(program, expected, tmp_path, capsys):
    server = Process(OURS, tmp_path / "data").wait_until_ready()
    try:
        exec(program.replace("http://127.0.0.1:2379", server.url), {})
    finally:
        server.stop()
    assert re.fullmatch(expected, capsys.readouterr().out)


@pytest.mark.parametrize("program", PROGRAMS)
def test_running_under_asyncio_suggests_trio(program):
    names = {}
    exec(program.replace("trio.run(main)", "").replace(":2379", ":1"), names)
    with pytest.raises(RuntimeError, match=r"trio\.run\(main\)"):
        asyncio.run(names["main"]())
