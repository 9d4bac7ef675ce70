"""The map of `my_etcd`: its parts, which methods are the learner's, and which one comes next.

It is plain text, so that the terminal and the notebooks show the same picture.
"""

from itertools import zip_longest

from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER, method_exercises
from learnetcd_lessons.grading import my_etcd
from learnetcd_lessons.grading.progress import Progress

OWN, NEXT, OURS = "✓", "▸", "·"
KEY = f"{OWN} yours   {NEXT} next   {OURS} ours, until that chapter"
LEFT, MIDDLE, RIGHT = 28, 18, 27
"""The widths of the three columns of boxes."""
ARROWS = {1: ("◀─▶", "─┬▶"), 2: ("", " │"), 3: ("", " │"), 4: ("", " └▶")}
"""By row, what joins the columns: the loop drives Raft, and applies its log to both stores."""


def draw_map(progress: Progress) -> str:
    """Draw the parts as boxes, with a row for each method that an exercise asks for."""
    parts: dict[str, list[tuple[str, str]]] = {"raft": [], "member": [], "wal": [], "v3": []}
    for method, row in _rows(progress).items():
        parts[method.module if method.module in parts else "v3"].append(row)
    left = _box("Raft: one log for all", parts["raft"], LEFT)
    middle = [
        *_box("The loop", parts["member"], MIDDLE),
        "▼".center(MIDDLE),
        *_box("The WAL", parts["wal"], MIDDLE),
    ]
    right = [
        *_box("v2 keys, for curl", [("  (all ours)", "")], RIGHT),
        *_box("v3 keys, for kubectl", parts["v3"], RIGHT),
    ]
    lines = []
    for number, (raft, loop, keys) in enumerate(zip_longest(left, middle, right, fillvalue="")):
        to_raft, to_keys = ARROWS.get(number, ("", ""))
        lines.append(f"{raft:{LEFT}}{to_raft:3}{loop:{MIDDLE}}{to_keys:3}{keys}".rstrip())
    return "\n".join([*lines, KEY])


def _rows(progress: Progress) -> dict[Method, tuple[str, str]]:
    """Return each method's marked name, and the chapter in which to work on it."""
    statuses = my_etcd.statuses(progress.folder / OWN_FOLDER)
    finals = my_etcd.methods()
    own = {finals[id_].qualified_name for id_ in finals if statuses[id_] in my_etcd.OWN_STATUSES}
    ahead: dict[str, int] = {}  # a method may take two exercises, and the first open one counts
    for exercise, chapter in method_exercises().items():
        id_ = chapter.id_of(exercise)
        is_open = id_ in progress.required_ids(chapter) and not progress.is_done_or_skipped(id_)
        if is_open and exercise.qualified_name not in own:
            ahead.setdefault(exercise.qualified_name, chapter.number)
    names = [each.qualified_name for each in method_exercises()]  # in the order of the course
    rows = {}
    for method in sorted(finals.values(), key=lambda each: names.index(each.qualified_name)):
        name = method.qualified_name
        if name in own:
            rows[method] = f"{OWN} {method.function}", ""
        else:
            mark = NEXT if name == next(iter(ahead), "") else OURS
            number = ahead.get(name, method_exercises()[method].number)
            rows[method] = f"{mark} {method.function}", str(number)
    return rows


def _box(title: str, rows: list[tuple[str, str]], width: int) -> list[str]:
    inner = width - 2
    lines = [f"│ {name:{inner - 4}}{chapter:>2} │" for name, chapter in rows]
    return [f"┌{f' {title} ':─<{inner}}┐", *lines, f"└{'─' * inner}┘"]
