"""The lab's copy of the tiny edition: only the core, and a process that runs it.

The whole member needs Raft's section on membership, which no stage asks for.
"""

from pathlib import Path

from learnetcd.util.edits import RELEASED, released_texts

INIT = '"""The core of the tiny edition, with your `raft.py`."""\n'


def lab_texts() -> dict[str, str]:
    """Return the text of each module by its name, with our `raft.py`."""
    ours = released_texts()
    main = Path(__file__).with_name("process.py").read_text(encoding="utf-8")
    for module in "learnetcd.tiny.process.", "learnetcd.tiny.", "learnetcd.tiny":
        main = main.replace(f"from {module}", "from .")
    return {
        "__init__.py": INIT,
        "__main__.py": main,
        "outboxes.py": ours["process/outboxes.py"].replace("from ..", "from ."),
        **{name: ours[name] for name in RELEASED},
    }
