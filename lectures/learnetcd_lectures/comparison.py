"""Compare how several classes answered the same questions.

    Who starts an election?    24 Dec 10:15  25 Dec 08:00
      A  S1                         4   16%       1    5%
    ▸ B  S2                        19   76%      17   89%

The answers are read from the class records on this machine and from recordings, including those
that the lecturer saved (`w`) or received from a colleague.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from itertools import pairwise
from pathlib import Path
from string import ascii_uppercase

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.class_vote import ClassVote
from learnetcd.stepping.simulator.recording import HEADER, Recording
from learnetcd.util.text import printable, read_text
from learnetcd_lectures.catalogue import lecture_text
from learnetcd_lectures.class_record import RECORD, RECORDING, ClassRecord, record_paths
from learnetcd_lectures.rewording import counted_options, wording

OPTION_WIDTH = 40
COLUMN = 14


# --- the files ------------------------------------------------------------------------------------


def resolve_answer_files(name: str) -> list[Path]:
    """Resolve a name to a file of answers, to all of a lecture's files, or, if empty, to all."""
    path = Path(name)
    if path.is_file() and _has_answers(path):
        return [path]
    lecture = lecture_text(name).name if name else ""
    return [*record_paths(lecture), *record_paths(lecture, RECORDING)]


def _has_answers(path: Path) -> bool:
    return path.suffix in (RECORD, RECORDING) or read_text(path, "recording").startswith(HEADER)


def collect_votes(paths: Sequence[Path]) -> tuple[list[ClassVote], list[str]]:
    """The answered questions in these files, and an error for each file that cannot be read."""
    votes: list[ClassVote] = []
    errors: list[str] = []
    recorded: set[str] = set()
    for path in sorted(paths, key=lambda path: path.suffix != RECORD):
        try:
            # A recording repeats the votes of its class's record, and may lack a correction.
            is_record = path.suffix == RECORD
            known = [_identity(vote) for vote in votes]
            for vote in read_votes(path):
                is_repeated = _identity(vote) in known or (vote.began in recorded and not is_record)
                if (sum(vote.counts) or vote.earlier) and not is_repeated:
                    votes.append(vote)
                if is_record:
                    recorded.add(vote.began)
        except UserError as error:
            message = str(error)
            if str(path) not in message:
                message = f"{path}: {message}"
            errors.append(message)
        except OSError as error:
            errors.append(f"{path} cannot be read: {error.strerror}.")
    return votes, errors


def _identity(vote: ClassVote) -> object:
    return vote.began, wording(vote.question, vote.options), vote.counts


def read_votes(path: Path) -> Iterator[ClassVote]:
    """The answers in a recording, or in the record of a class."""
    if path.suffix == RECORD:
        record = ClassRecord.read(path)
        yield from (replace(vote, began=record.began) for vote in record.votes.values())
    else:
        yield from Recording.read(path).class_votes


# --- the table ------------------------------------------------------------------------------------


def comparison_lines(votes: Sequence[ClassVote]) -> Iterator[str]:
    """Yield each question and its options, with one column per class and the latest last."""
    classes = sorted({vote.began for vote in votes})  # a class is identified by its start time
    headings = "".join(format_start_time(began).rjust(COLUMN) for began in classes)
    by_question: dict[tuple[tuple[str, ...], int], list[ClassVote]] = {}
    times_asked: Counter[object] = Counter()
    for vote in votes:
        words = wording(vote.question, vote.options)
        times_asked[vote.began, words] += 1
        by_question.setdefault((words, times_asked[vote.began, words]), []).append(vote)
    for (_, time), group in by_question.items():
        yield printable(group[0].question) + (f" (vote {time})" if time > 1 else "")
        yield " " * OPTION_WIDTH + headings
        yield from _option_lines(group, classes)
        for vote in group:
            yield from _correction_lines(vote)
        yield ""


def _correction_lines(vote: ClassVote) -> Iterator[str]:
    """Say what the lecturer has changed."""
    start = format_start_time(vote.began)
    for old, new in pairwise([*vote.earlier, vote]):
        if (old.question, old.options) == (new.question, new.options):
            yield f"  {start}: the lecturer corrected the counts {' '.join(map(str, old.counts))}."
        else:
            yield f"  {start}: the lecturer kept the votes that were cast on these words:"
            yield from (f"    {line}" for line in (old.question, *counted_options(old)))


def _option_lines(votes: list[ClassVote], classes: list[str]) -> Iterator[str]:
    """Yield a line for each option of one question."""
    by_class = {vote.began: vote for vote in votes}
    right = next((vote.right for vote in votes if vote.right is not None), None)
    for index, option in enumerate(votes[0].options):
        symbol = "▸" if index == right else " "
        label = printable(f"{symbol} {ascii_uppercase[index]}  {option}")
        if len(label) >= OPTION_WIDTH:
            label = label[: OPTION_WIDTH - 2] + "…"
        shares = [format_vote_share(by_class.get(began), index) for began in classes]
        yield label.ljust(OPTION_WIDTH) + "".join(share.rjust(COLUMN) for share in shares)


def format_vote_share(vote: ClassVote | None, index: int) -> str:
    """Format an option's votes as in `19   76%`, or as a dash for a class that did not answer."""
    if vote is None or not sum(vote.counts):
        return "-"
    count = vote.counts[index]
    percent = 100 * count / sum(vote.counts)
    return f"{count} {percent:>4.0f}%"


def format_start_time(began: str) -> str:
    """Format the start of a class as a column heading, such as `24 Dec 10:15`."""
    try:
        return f"{datetime.fromisoformat(began):%d %b %H:%M}"
    except ValueError:  # another program wrote it
        return printable(began)[: COLUMN - 2]
