"""Answer sheets: text files with questions, in which a learner writes the answers.

    question 2: Which member becomes the leader?

            role      term  vote  committed  timer     log
        S1  follower     0  -             0  1,400 ms
        S2  follower     0  -             0  1,100 ms

      A   S1
      B   S2
    answer 2: B

A run is played only after the learner has answered. The correct answer is computed from the final
state of the run, so it is not stored in any file.

Quiz options are shuffled into the same order for all learners, so an author can always list the
correct one first.
"""

import re
import textwrap
import unicodedata
from collections.abc import Collection, Sequence
from functools import cache
from string import ascii_uppercase
from zlib import crc32

from learnetcd.errors import UserError
from learnetcd.etcd.raft.seeded_random import draw
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.language import conditions
from learnetcd.stepping.simulator.language.scene_file import Scene, parse
from learnetcd.stepping.simulator.language.scene_runner import SceneRunner, start_scene
from learnetcd.stepping.simulator.world import World
from learnetcd_lessons.checks.exercise import Option, Predict, Quiz, Right, Round, Wrong
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.grading.command_summary import summarize_commands
from learnetcd_lessons.grading.state_table import format_state

WIDTH = 96
ANSWER = re.compile(
    r"^[^\S\n]*answer[^\S\n]*(\d{1,9})[^\S\n]*"  # [^\S\n] is any space but a newline
    r"(?:[:\uff1a.)=]|(?!\S))"  # punctuation, even a full-width colon, or just the end of a word
    r"(.*)$",
    re.MULTILINE | re.IGNORECASE,
)
"""`answer 1: B`, in any case and with any spacing."""
LETTER_BELOW = re.compile(r"^answer (\d{1,9}):\s*\n\s*\(?([a-z])[.)]?[^\S\n]*$", re.M | re.I)
"""A blank answer, followed by a line that has only a letter."""
QUESTION = re.compile(r"^question (\d{1,9}):", re.MULTILINE)


# --- reading --------------------------------------------------------------------------------------


def parse_answers(
    text: str, options: Sequence[int], omitted: Collection[int] = ()
) -> tuple[int | None, ...]:
    """Return the selected option's index for each question, or None if it is unanswered.

    `options` says how many options each question has. The questions in `omitted` may be missing.
    """
    lines = answer_lines(text)
    indexes: list[int | None] = []
    for number, count in enumerate(options, 1):
        given = [answer for label, answer in lines if int(label) == number]
        if not given and number not in omitted:
            raise UserError(f"The line 'answer {number}:' is missing. Add it again.")
        letters = ascii_uppercase[:count]
        selected = {read_letter(answer, letters, f"Answer {number}") for answer in given} - {""}
        if len(selected) > 1:
            both = " and ".join(sorted(selected))
            raise UserError(f"Question {number} has conflicting answers, {both}. Keep only one.")
        indexes.append(letters.index(selected.pop()) if selected else None)
    return tuple(indexes)


def answer_lines(text: str) -> list[tuple[str, str]]:
    """Return the number and the text of each answer on a sheet, even if it is blank."""
    return [*ANSWER.findall(text), *LETTER_BELOW.findall(text)]


def missing_questions(text: str, count: int) -> list[int]:
    """Return the numbers of the questions that come after the sheet's last one, and lack a line."""
    last = max(map(int, QUESTION.findall(text)), default=count)
    present = {int(number) for number, _ in ANSWER.findall(text)}
    return [number for number in range(last + 1, count + 1) if number not in present]


def printed_questions(text: str) -> dict[int, str]:
    """Return the text of each question on a sheet, with its options, by its number."""
    _, *parts = QUESTION.split(text)  # numbers alternate with texts
    return dict(zip(map(int, parts[::2]), parts[1::2], strict=True))


def has_other_wording(text: str, number: int, phrases: Sequence[str]) -> bool:
    """Whether a sheet has a question that lacks one of these phrases, however its lines break."""
    printed = printed_questions(text).get(number)
    if printed is None:
        return False
    return any(_without_spaces(phrase) not in _without_spaces(printed) for phrase in phrases)


def _without_spaces(text: str) -> str:
    return "".join(text.split())


def read_letter(typed: str, letters: str, subject: str) -> str:
    """The letter in `b`, `(B)` or `B  # a comment`; empty if nothing was typed."""
    cleaned = unicodedata.normalize("NFKC", typed).partition("#")[0].strip()
    letter = cleaned.strip("().").upper()
    if not cleaned or letter in tuple(letters):  # as a string, it would also contain "AB"
        return letter
    message = f"{subject}: expected one of {', '.join(letters)}, but got {cleaned!r}."
    if foreign := next((char for char in cleaned if not char.isascii()), ""):
        name = unicodedata.name(foreign, "special character").lower()
        message += f" That is a {name}: type a Latin letter."
    raise UserError(message)


def has_answer(text: str, number: int, letter: str) -> bool:
    """Whether the sheet gives this answer to a question, and no other."""
    typed = [answer for label, answer in answer_lines(text) if int(label) == number]
    try:
        given = {read_letter(answer, ascii_uppercase, "Answer") for answer in typed}
    except UserError:
        return False
    return given - {""} == {letter}


def with_answer(text: str, number: int, letter: str) -> str:
    """Return the sheet with one answer filled in, adding its line if necessary.

    The learner's comment on that line is kept.
    """
    if not any(int(label) == number for label, _ in ANSWER.findall(text)):
        return f"{text.rstrip()}\n\nanswer {number}: {letter}\n"

    def fill_line(line: re.Match[str]) -> str:
        if int(line[1]) != number:
            return line[0]
        _, mark, comment = line[2].partition("#")
        answer = f"answer {number}: {letter}"
        return f"{answer}  #{comment}" if mark else answer

    return ANSWER.sub(fill_line, text)


# --- predictions ----------------------------------------------------------------------------------


def format_prediction_sheet(exercise: Predict) -> str:
    """Format all of an exercise's questions as a sheet."""
    return "\n".join(
        format_prediction(number, round_) for number, round_ in enumerate(exercise.rounds, 1)
    )


@cache
def format_prediction(number: int, round_: Round) -> str:
    """One prediction, as it appears on a sheet. Its cluster is set up only once."""
    options = [option.text for option in round_.options]
    return question_text(number, round_.question, options, describe_situation(round_))


def describe_situation(round_: Round) -> list[str]:
    """Describe the cluster at the time of the question, and the commands that follow."""
    world = run_to_question(round_).world
    has_slow_link = bool(world.setup.link_ms)  # then the summary of the commands gives the latency
    state = format_state(world, in_full=True) if has_slow_link else describe_cluster(world)
    return [*state, summarize_commands(question_to_scene(round_))]


def describe_cluster(world: World) -> list[str]:
    """Describe the members, the messages in flight, and the network's latency."""
    slow = [
        f"S{sender} → S{receiver}: {min_ms:,} ms"
        for sender, receiver, min_ms, _ in world.setup.link_ms
    ]
    exceptions = f" ({', '.join(slow)})" if slow else ""
    latency = f"A message takes {world.setup.network_ms[0]:,} ms{exceptions}."
    return [*format_state(world, in_full=True), latency]


def question_to_scene(round_: Round) -> Scene:
    """Convert a question to a scene."""
    # A question has no claim, source or topic of its own, so these are placeholders.
    head = ["claim: What happens?.", "cites: Raft §5", "topic: elections"]
    fields = {"picture": round_.picture, "setup": round_.setup, "start": round_.start}
    head += [f"{key}: {value}" for key, value in fields.items() if value]
    body = round_.then.split("; ")
    if round_.outcome:
        if round_.why:
            body.append(f"# That is because {round_.why}.")
        body.append(f'" {round_.outcome}')
    return parse("question", "\n".join([*head, "", *body]))


def run_to_question(round_: Round) -> SceneRunner:
    """Run the cluster up to the moment of the question."""
    runner, error = start_scene(question_to_scene(round_))
    if error:
        raise UserError(error)
    return runner


def play_round(round_: Round) -> tuple[Run, int]:
    """Return the whole run, and the step at which the question was asked."""
    runner, asked_at = run_to_end(round_)
    return Run(runner.world.setup, runner.decisions), asked_at


def run_to_end(round_: Round) -> tuple[SceneRunner, int]:
    """Run the cluster to the end. Return it, and the step at which the question was asked."""
    runner = run_to_question(round_)
    scene = question_to_scene(round_)
    asked_at = runner.world.step
    for command in scene.commands:
        runner.execute(command, scene.grain)
    return runner, asked_at


@cache
def correct_index(round_: Round) -> int:
    """Return the correct option's index. The run is played only once, even for a whole class."""
    runner, _ = run_to_end(round_)
    return correct_option_index(round_, runner.world)


def correct_option_index(round_: Round, world: World) -> int:
    """Return the index of the option that holds; raise `UserError` unless exactly one does."""
    holding = [index for index, option in enumerate(round_.options) if holds(option, world)]
    if len(holding) != 1:
        texts = ", ".join(round_.options[index].text for index in holding) or "none"
        raise UserError(f"Exactly one option of {round_.question!r} must hold; these do: {texts}.")
    return holding[0]


def holds(option: Option, world: World) -> bool:
    """Whether an option is the right one."""
    return conditions.parse(option.holds, world.member_ids).holds(world)


def deciding_step(round_: Round, run: Run, asked_at: int) -> int:
    """Return the step at which the answer last became true, or the final step if it always was."""
    condition = round_.decided_by or round_.options[correct_index(round_)].holds
    world = World(run.setup, judge=InvariantChecker() if "violat" in condition else None)
    step = 0
    held_before = True
    for decision in run.decisions:
        world.decide(decision)
        if world.step < asked_at:
            continue
        try:
            holds_now = conditions.parse(condition, world.member_ids).holds(world)
        except UserError:  # it is about a member that is not there yet
            holds_now = False
        if holds_now and not held_before:
            step = world.step
        held_before = holds_now
    return step or world.step


# --- quizzes --------------------------------------------------------------------------------------


def quiz_text(number: int, quiz: Quiz) -> str:
    """One quiz, as it appears on a sheet."""
    return question_text(number, quiz.question, option_texts(quiz))


def option_texts(quiz: Quiz) -> tuple[str, ...]:
    """The texts of the options, in the order in which they are shown."""
    return tuple(option.text for option in shuffled_options(quiz))


def right_option(quiz: Quiz) -> tuple[int, Right]:
    """The correct option, with its index among the shuffled ones."""
    options = enumerate(shuffled_options(quiz))
    return next((index, option) for index, option in options if isinstance(option, Right))


def shuffled_options(quiz: Quiz) -> tuple[Right | Wrong, ...]:
    """The options in the order in which they are shown."""
    return shuffle_by_name(quiz.options, quiz.name)


def shuffle_by_name[OptionType](options: Sequence[OptionType], name: str) -> tuple[OptionType, ...]:
    """Shuffle options, using the question's name as the seed."""
    seed = crc32(name.encode())
    remaining = list(options)
    shuffled = []
    while remaining:
        # Raft's generator gives the same order in every version of Python. Any member will do.
        index = draw(seed, member=1, counter=len(remaining), below=len(remaining))
        shuffled.append(remaining.pop(index))
    return tuple(shuffled)


# --- writing --------------------------------------------------------------------------------------


def question_text(
    number: int, question: str, options: Sequence[str], picture: Sequence[str] = ()
) -> str:
    """One question with its options, and a line for the answer."""
    lines = textwrap.wrap(f"question {number}: {question}", WIDTH)
    if picture:
        lines.append("")
        lines += [f"    {line}" for line in picture]
    lines.append("")
    for letter, option in zip(ascii_uppercase, options, strict=False):  # letters are left over
        lines += textwrap.wrap(
            option, WIDTH, initial_indent=f"  {letter}   ", subsequent_indent=" " * 6
        )
    return "\n".join([*lines, f"answer {number}:", ""])
