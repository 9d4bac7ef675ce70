"""What etcdctl has printed, as it appears below a caption."""

from collections.abc import Iterator, Sequence
from textwrap import indent

from learnetcd.tiny_stepper.narration.captions.words import short
from learnetcd.tiny_stepper.simulator.jobs import EtcdctlJob
from learnetcd.util.text import printable_lines

MAX_OUTPUT_LINES = 9


def output_since(earlier: Sequence[EtcdctlJob], jobs: Sequence[EtcdctlJob]) -> str:
    """What the commands have printed since an earlier moment."""
    return printable_lines("\n".join(_new_output(earlier, jobs)).expandtabs(4))


def transcript(jobs: Sequence[EtcdctlJob]) -> str:
    """Each command with all that it has printed, starting with the latest."""
    parts = (f"$ {job.title}\n{job.output}".rstrip("\n") for job in reversed(jobs))
    return printable_lines("\n\n".join(parts).expandtabs(4))


def last_lines(output: str) -> str:
    """As much of the output as fits."""
    lines = output.split("\n")
    if len(lines) > MAX_OUTPUT_LINES:
        hidden = len(lines) - MAX_OUTPUT_LINES + 1
        lines[:hidden] = [f"… {hidden} earlier lines"]
    return "\n".join(lines)


def source_of(job: EtcdctlJob) -> str:
    """`watch x`, or `Client 2's lock db`."""
    title = short(job.title)
    return f"{job.client}'s {title}" if job.client.startswith("Client ") else title


def _new_output(earlier: Sequence[EtcdctlJob], jobs: Sequence[EtcdctlJob]) -> Iterator[str]:
    printed = {job.number: job.output for job in earlier}
    for job in jobs:
        if text := job.output.removeprefix(printed.get(job.number, "")).rstrip("\n"):
            # Mark the lines that a shell would show in another terminal.
            yield indent(text, f"{source_of(job)}: ") if job.is_endless else text
