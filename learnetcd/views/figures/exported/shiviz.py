r"""Exports a run's events with vector clocks for ShiViz, a viewer for distributed executions.

    (?<step>\d+) (?<ms>\d+) (?<event>.*)\n(?<host>\S*) (?<clock>{.*})

    1 1100 S2 starts an election for term 1 ...
    S2 {"S2": 1}
    3 1110 S1 votes for S2 in term 1 ...
    S1 {"S1": 1, "S2": 1}

ShiViz (bestchai.bitbucket.io/shiviz) draws space-time diagrams. It needs a vector clock for each
event, which counts the events on each host that may have influenced it. Our members don't keep
vector clocks, so this module computes them from a span's messages: each step is one event, and a
message carries the clock that its sender had when sending it.

The first line is the regular expression that ShiViz uses to parse the rest; paste it into ShiViz's
parser field. Global events, such as a partition or a disabled rule, belong to a separate host named
"world", which sends no messages.

Source: Fidge, Timestamps in Message-Passing Systems That Preserve the Partial Ordering, 1988; for
the format, ShiViz's js/model/parser.js.
"""

import json
from collections import defaultdict
from collections.abc import Iterator

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.views import SpanView, StepView

PARSER = r"(?<step>\d+) (?<ms>\d+) (?<event>.*)\n(?<host>\S*) (?<clock>{.*})"
"""The regular expression that ShiViz uses to parse the log."""

Clock = dict[str, int]


def shiviz(span: SpanView) -> str:
    """The events of a span with their clocks."""
    texts: dict[int, list[str]] = defaultdict(list)
    for sentence in span.sentences:
        texts[sentence.step].append(sentence.text)
    lines = [PARSER, ""]
    for step, host, clock in vector_clocks(span):
        event = " ".join(" ".join(texts[step.step]).split())  # on one line, as PARSER requires
        lines.append(f"{step.step} {step.at_ms} {event}")
        lines.append(f"{host} {json.dumps(clock, sort_keys=True)}")
    return "\n".join(lines) + "\n"


def vector_clocks(span: SpanView) -> Iterator[tuple[StepView, str, Clock]]:
    """Each step with its host and the host's clock after it."""
    arriving = {sent.ended_step: sent for sent in span.messages if sent.fate == "delivered"}
    first_sent = {(m.link, m.number): m.sent_step for m in span.messages if m.copy_number == 0}
    host_clocks: dict[str, Clock] = defaultdict(dict)
    clock_after: dict[int, Clock] = {}
    for step in span.steps:
        host = member_name(step.member) if step.member else "world"
        clock = host_clocks[host]
        clock[host] = clock.get(host, 0) + 1
        if message := arriving.get(step.step):
            # A duplicate is made later, but carries the clock of the original.
            sent_step = first_sent.get((message.link, message.number), 0)
            for other, count in clock_after.get(sent_step, {}).items():
                clock[other] = max(count, clock.get(other, 0))
        clock_after[step.step] = clock.copy()
        yield step, host, clock_after[step.step]
