"""File operations that our WAL does not use give the same results on a simulated disk."""

from textwrap import indent

from learnetcd import TinyCluster
from tests.tiny_stepper.copies import copy_with
from tests.tiny_stepper.test_verdicts import REPAIR

PROGRAM = """
import os, tempfile
folder.mkdir()
(folder / "a.txt").write_text("abcdef", "utf-8")
with open(folder / "a.txt", "r+b") as file:
    file.truncate(3)
with tempfile.NamedTemporaryFile(dir=folder, delete=False) as file:
    file.write(b"new")
os.replace(file.name, folder / "b.log")
print(sorted((path.name, path.read_text("utf-8")) for path in folder.iterdir()))
print([path.name for path in folder.glob("*.log")])
for name, mode in [("a.txt", "xb"), ("missing", "rb"), ("", "wb")]:
    try:
        open(folder / name, mode)
    except OSError as error:
        print(type(error).__name__)
"""


def test_a_program_prints_the_same_as_on_a_real_disk(tmp_path, capsys):
    exec(PROGRAM, {"folder": tmp_path / "real"})
    expected = capsys.readouterr().out
    program = indent(f'\nfolder = self.path.parent / "simulated"{PROGRAM}', " " * 8)
    TinyCluster(copy_with(tmp_path, "wal.py", {REPAIR: REPAIR + program}))
    assert capsys.readouterr() == (3 * expected, "")
