"""The commands that run `my_etcd` in a terminal, whose own `python` may lack trio."""

import sys
from pathlib import Path

from learnetcd.util import platforms
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER


def print_commands(lessons_dir: Path | None) -> None:
    """Print them with the paths of a lessons folder and of this Python, ready to paste."""
    python = sys.executable
    if lessons_dir is None:
        python = "python"
        print("In your lessons folder, with the Python that has learnetcd:\n")
    program = (lessons_dir or Path()) / OWN_FOLDER
    print("To step through it:")
    print(" ", platforms.shell_command(python, "-m", "learnetcd", "tui", "--tiny", program))
    if platforms.IS_UNIX:
        print("To run three members, until Ctrl+C:")
        if lessons_dir:
            print(" ", platforms.shell_command("cd", lessons_dir))
        print(" ", platforms.shell_command(python, "-m", OWN_FOLDER, "--trace"))
        print("To write to them, from another terminal:")
        print("  curl http://127.0.0.1:2379/v2/keys/color -X PUT -d value=red")
