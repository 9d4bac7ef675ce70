"""The commands that follow a prediction's question, summarized in words.

    crash S2; restart S2; run until S2 leads        Then: S2 crashes; S2 restarts.

A command's condition is left out, because it often is the answer.
"""

import re

from learnetcd.stepping.simulator.language.reader_text import reader_text
from learnetcd.stepping.simulator.language.scene_file import Scene

PHRASES = {
    r"settle|run until .*|deliver .*|(?:next|step|turn|effect)(?: \d+)?": "",
    r"run (1 m?s)": r"\1 passes",
    r"run (\d+ m?s)": r"\1 pass",
    r"crash (\w+)": r"\1 crashes",
    r"restart (\w+)": r"\1 restarts",
    r"start (\w+)": r"\1 starts",
    r"pause (\w+)": r"\1 is paused",
    r"resume (\w+)": r"\1 resumes",
    r"time out (\w+)": r"\1 times out",
    r"elect (\w+)": r"\1 is elected",
    r"release (\w+)>(\w+).*": r"the delayed message from \1 continues to \2",
    r"heal": "the network heals",
    r"(?:cut|partition) ([\d|]+)": r"the network splits into \1",
    r"(?:cut|partition) (.*)": r"the links \1 fail",
    r"change \w+ \+(\w+) learner": r"the operator asks to add \1 as a learner",
    r"change \w+ \+(\w+)": r"the operator asks to add \1",
    r"change \w+ -(\w+)": r"the operator asks to remove \1",
}
"""The wording of each scene command. Any other command is worded by `reader_text`."""

REQUEST = re.compile(r"(?P<v2>ETCDCTL_API=2 )?etcdctl --endpoints=(?P<member>S\d+) (?P<rest>.+)")


def summarize_commands(scene: Scene) -> str:
    """Describe what the picture cannot show: the commands that follow, and any slow links."""
    setup = scene.setup
    phrases = (
        describe_command(command.text, command.client, setup.api) for command in scene.commands
    )
    summary = "; ".join(filter(None, phrases)) or "the cluster runs on its own"
    sentence = f"Then: {summary}."
    if setup.link_ms:
        slow = [
            f"{min_ms} ms from S{sender} to S{receiver}"
            for sender, receiver, min_ms, _ in setup.link_ms
        ]
        sentence += f" Messages take {setup.network_ms[0]} ms, but {' and '.join(slow)}."
    return sentence


def describe_command(command: str, client: str = "", api: str = "v3") -> str:
    """A scene command as a clause: `crash S2` becomes `S2 crashes`."""
    for pattern, phrase in PHRASES.items():
        if match := re.fullmatch(pattern, command):
            clause = match.expand(phrase)
            if command.startswith(("cut ", "partition ")):
                return expand_member_names(clause)
            return clause
    text = reader_text(command, api)
    if request := REQUEST.fullmatch(text):
        member = request["member"]
        opening = f"{client} sends {member}" if client else f"{member} receives"
        clause = f'{opening} "etcdctl {request["rest"]}"'
        return f"{clause} (v2)" if request["v2"] else clause
    if text.startswith("kubectl "):
        line, _, contents = text.partition("  # ")
        clause = f'{client or "a user"} runs "{line}"'
        return f"{clause} ({contents})" if contents else clause
    return text.replace("a client", client, 1) if client else text


def expand_member_names(partition: str) -> str:
    """`12|3` becomes `S1 S2 | S3`, and `1>2` becomes `S1→S2`."""
    spaced = re.sub(r"(?<=\d)(?=\d)", " ", partition).replace("|", " | ").replace(">", "→")
    return re.sub(r"\d", r"S\g<0>", spaced)
