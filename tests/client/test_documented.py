"""The programs of `docs/clients.md` do what the page says."""

import asyncio
import re

import pytest

from tests.places import ROOT
from tests.processes import OURS, Process

PAGE = (ROOT / "docs/clients.md").read_text(encoding="utf-8")
SAID = (
    r"set green (\d+)\n105: Key already exists .* \[\1\]\n101: .*\n.*\n\['green'\]\n",
    r"mine\n/lock me 2\n",
    r"fencing token \d+ True\n",
)
"""What each of them prints at a new member."""


PROGRAMS = re.findall(r"```python\n(.*?)```", PAGE, re.DOTALL)


@pytest.mark.parametrize(("program", "said"), list(zip(PROGRAMS, SAID, strict=True)))
def test_a_program_of_the_page_runs(program, said, tmp_path, capsys):
    server = Process(OURS, tmp_path / "data").wait_until_ready()
    try:
        exec(program.replace("http://127.0.0.1:2379", server.url), {})
    finally:
        server.end()
    assert re.fullmatch(said, capsys.readouterr().out)


@pytest.mark.parametrize("program", PROGRAMS)
def test_a_program_that_is_awaited_in_asyncio_is_pointed_to_trio(program):
    names = {}
    exec(program.replace("trio.run(main)", "").replace(":2379", ":1"), names)
    with pytest.raises(RuntimeError, match=r"trio\.run\(main\)"):
        asyncio.run(names["main"]())
