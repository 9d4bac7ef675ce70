"""Upgrade a learner's copy of the tiny edition to this release, wholly or not at all.

Modules of different releases do not fit together. So the new copy is built beside the old one, from
our modules and the learner's edits, and then takes its place. If an edit does not fit, the old copy
stays as `NAME.before`.

An edit is a difference from the most similar version of that module, among those of all releases.
"""

import json
import os
import posixpath
import re
import shutil
import tokenize
from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass, field
from difflib import SequenceMatcher
from io import BytesIO
from itertools import count
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.edits import released_texts
from learnetcd.util.platforms import lock_folder
from learnetcd_lessons.content.three_way import apply_edits, find_edits
from learnetcd_lessons.grading import folder, own_module
from learnetcd_lessons.old_files.tiny_texts import MOVED, known_texts, with_renewals

RELEASE_FILE = ".release.json"
"""In a copy: which text of ours it has, and which edits its upgrade has left behind."""
MIN_SIMILARITY = 0.5
RELATIVE_IMPORT = re.compile(r"^\s*from (\.+)([\w.]*) import (\w*)", re.MULTILINE)


@dataclass(slots=True)
class Plan:
    """What an upgrade changes. All other files stay as they are."""

    texts: dict[str, str]
    removed: list[str] = field(default_factory=list)
    edited: list[str] = field(default_factory=list)
    """The new modules that have received edits."""
    left: list[str] = field(default_factory=list)
    """Each edit that does not fit, by its place in the old copy."""


def mark_as_current(copy: Path, left: Collection[str] = (), kept: str = "") -> None:
    """Record that a copy has this release's modules."""
    record = {"release": _release(), "left": list(left), "kept": kept}
    folder.write(copy / RELEASE_FILE, json.dumps(record, indent=1))


def describe_left_edits(copy: Path) -> list[str]:
    """Name the edits that an upgrade has left behind, for as long as the old copy exists."""
    match _read_record(copy):
        case {"left": [_, *_] as left, "kept": str(kept)} if (
            copy.resolve().parent / kept
        ).exists():
            return [
                f"{copy.name} was upgraded, but these edits of yours do not fit the new program:",
                *(f"    {kept}/{each}" for each in left),
                f"{kept} is your old copy. Repeat what you still need, and then delete it.",
            ]
    return []


def upgrade(copy: Path, make_plan: Callable[[], Plan]) -> bool:
    """Upgrade a copy if it exists and needs that. Return whether it did."""
    copy = copy.resolve()  # a symbolic link stays one
    new = copy.with_name(f".{copy.name}.upgrade")
    if not new.exists() and not _is_outdated(copy):
        return False
    with lock_folder(copy.parent):
        if not copy.exists() and _is_current(new):  # a crash came between the two renames
            new.rename(copy)
            return True
        shutil.rmtree(new, ignore_errors=True)
        if not _is_outdated(copy):
            return False
        plan = make_plan()
        old = unused_name(copy)
        try:
            _fill(new, copy, plan, old.name)
            is_inside = Path.cwd().is_relative_to(copy)
            copy.rename(old)
        except OSError:
            shutil.rmtree(new, ignore_errors=True)
            raise
        new.rename(copy)
        if is_inside:
            os.chdir(copy)
        if not plan.left:
            shutil.rmtree(old.rename(new), ignore_errors=True)
    return True


def unused_name(copy: Path) -> Path:
    """Return `NAME.before`, or `NAME.before-2` and so on."""
    names = (f"{copy.name}.before" + (f"-{n}" if n > 1 else "") for n in count(1))
    return next(copy.with_name(name) for name in names if not copy.with_name(name).exists())


def _fill(new: Path, copy: Path, plan: Plan, kept: str) -> None:
    """Write the new copy to the disk. Its record comes last, to show that it is whole."""
    shutil.copytree(
        copy, new, symlinks=True, ignore=shutil.ignore_patterns("__pycache__", RELEASE_FILE)
    )
    for name in [*plan.removed, *plan.texts]:
        if (new / name).parent.is_symlink():  # or we would write into the old copy
            (new / name).parent.unlink()
            shutil.copytree((copy / name).parent, (new / name).parent)
        (new / name).unlink(missing_ok=True)
    for name, text in plan.texts.items():
        folder.write(new / name, _encode(text, copy / name) if name in plan.edited else text)
    for name in plan.removed:
        with suppress(OSError):  # unless it is empty
            (new / name).parent.rmdir()
    for path in new.rglob("*"):
        with suppress(OSError), path.open("rb+") as file:  # not a folder, or a read-only file
            os.fsync(file.fileno())
    mark_as_current(new, plan.left, kept)


def _encode(text: str, previous: Path) -> bytes:
    """Keep the line endings that the learner's editor has chosen, and any declared encoding."""
    if previous.is_file() and b"\r\n" in previous.read_bytes():
        text = text.replace("\n", "\r\n")
    encoding, _ = tokenize.detect_encoding(BytesIO(text.encode()).readline)
    return text.encode(encoding, "backslashreplace")


def _is_outdated(copy: Path) -> bool:
    return any(copy.glob("*.py")) and not _is_current(copy)


def _is_current(copy: Path) -> bool:
    return _read_record(copy).get("release") == _release()


def _read_record(copy: Path) -> dict[str, object]:
    try:
        return dict(json.loads((copy / RELEASE_FILE).read_bytes()))
    except OSError, ValueError, TypeError:
        return {}


def _release() -> str:
    return folder.checksum(json.dumps(released_texts()))


# --- planning -------------------------------------------------------------------------------------


def plan_merge(
    copy: Path,
    ours: dict[str, str],
    untouched: Collection[str] = (),
    with_answers: Callable[[str, str], str] = lambda _name, text: text,
) -> Plan:
    """Plan to replace a copy's modules with `ours`, and to move the edits there.

    A module of this release that `ours` lacks stays as it is. `untouched` names those that
    have no edit. `with_answers` puts the learner's methods into any version of a module.
    """
    plan = Plan({name: with_answers(name, text) for name, text in ours.items()})
    own = {path.relative_to(copy).as_posix() for path in copy.rglob("*.py")} - known_texts().keys()
    modules = {*released_texts(), *own}
    for name, versions in known_texts().items():
        if not (copy / name).is_file() or (name in released_texts() and name not in ours):
            continue
        if name not in ours:
            plan.removed.append(name)
        if name in untouched:
            continue
        try:
            text = own_module.read(copy / name)
            old = with_answers(name, _most_similar(text, versions))
        except UserError as error:
            plan.left.append(f"{name}: {str(error).partition('. ')[0].rstrip('.')}.")
            continue
        _move_edits(plan, name, old, text, modules)
    for name in sorted(own):
        text = (copy / name).read_text("utf-8", "replace")
        if missing := _missing_import(name, text, modules):
            plan.left.append(f"{name}: it imports `{missing}`, which is gone.")
    store = copy / "v3/store.py"
    store_code = plan.texts.get("v3/store.py") or store.read_text("utf-8", "replace")
    plan.texts["v3/api.py"] = with_renewals(plan.texts["v3/api.py"], store_code)
    return plan


def _move_edits(plan: Plan, name: str, old: str, text: str, modules: set[str]) -> None:
    edits = left = find_edits(old, text)
    target = MOVED.get(name, name)
    if edits and target in plan.texts:
        fitting = [each for each in edits if not _missing_import(target, each.added_text, modules)]
        merged, rejected = apply_edits(fitting, old, plan.texts[target])
        left = [each for each in edits if each in rejected or each not in fitting]
        if merged != plan.texts[target]:
            plan.texts[target] = merged
            plan.edited.append(target)
    for edit in left:
        plan.left.append(f"{name}, line {edit.line}" + (f": `{edit.name}`" if edit.name else ""))


def _most_similar(text: str, versions: list[str]) -> str:
    """Raise `UserError` if the learner has written a module of their own under this name."""
    lines = [line.strip() for line in text.splitlines()]

    def similarity(version: str) -> float:
        others = [line.strip() for line in version.splitlines()]
        return SequenceMatcher(None, lines, others, autojunk=False).ratio()

    best = max(reversed(versions), key=similarity)
    if similarity(best) < MIN_SIMILARITY:
        raise UserError("Most of it differs from our module of that name.")
    return best


def _missing_import(name: str, text: str, modules: set[str]) -> str:
    """Return a module of an earlier release that some code imports, or ""."""
    for dots, module, first_name in RELATIVE_IMPORT.findall(text):
        package = posixpath.join(name, *[".."] * len(dots), *module.split("."))
        for path in map(posixpath.normpath, (package, posixpath.join(package, first_name))):
            files = {f"{path}.py", f"{path}/__init__.py"}
            if files & known_texts().keys() and not files & modules:
                return path.replace("/", ".")
    return ""
