"""Line numbers in a result, as the reader's editor counts them.

    3_grant_vote.py, line 35: syntax error: ...    →    Line 20: syntax error: ...

A check reads the exercise's file. An editor on the site or a notebook's cell shows only a part of
it: the file may also have a heading, or code from other cells. For such lines, the file is named.
"""

import re
from copy import deepcopy
from dataclasses import replace
from difflib import SequenceMatcher
from pathlib import Path

from learnetcd_lessons.checks.verdict import ExerciseResult


def with_editor_lines(result: ExerciseResult, path: Path, shown: str) -> ExerciseResult:
    """Convert a result's line numbers from the graded file to `shown`, the text of an editor."""
    graded = path.read_text(encoding="utf-8", errors="replace") if path.is_file() else ""
    matcher = SequenceMatcher(None, graded.split("\n"), shown.split("\n"), autojunk=False)
    in_editor = {
        file_start + offset: editor_start + offset
        for file_start, editor_start, size in matcher.get_matching_blocks()
        for offset in range(1, size + 1)  # line numbers count from 1
    }

    def convert(match: re.Match[str]) -> str:
        number = int(match[match.lastindex or 0])  # each of the forms below has one group
        word = "Line" if match.start() == 0 else "line"
        if number in in_editor:
            return f"{word} {in_editor[number]}"
        return f"{word} {number} of {path.name}"

    name = re.escape(path.name)
    files = "|".join(re.escape(str(file)) for file in (path.resolve(), path, path.name))
    forms = [rf"(?:{files}), line (\d+)", rf"line (\d+) of {name}", r"^Line (\d+)(?=:)"]
    if re.search(r"^Syntax error on |, line \d+: syntax error: ", result.sentence):
        forms.append(r"line (\d+)")  # Python's own message may name a second line
    pattern = re.compile("|".join(forms))
    film = deepcopy(result.film)
    for beat in film["beats"] if film else ():
        beat["caption"] = pattern.sub(convert, beat["caption"])
        code = beat.get("code")
        if code and code["path"] == path.name and code["lines"][0]["number"] in in_editor:
            code["path"] = "your code"
            for line in code["lines"]:
                line["number"] = in_editor.get(line["number"], line["number"])
    return replace(result, sentence=pattern.sub(convert, result.sentence), film=film)
