"""The wording that earlier releases used in state lines and results.

    = c1 rejected 100           as printed today
    = c1 refused 100            as a stored scene may expect it
    > S1 L t1 v1 c1 [v3 put x=1@1]      likewise, for `[x=1@1]`

Unlike a quoted trace sentence, a state line or a result is always checked. Whenever one of their
phrases is reworded, it needs a row here, so that stored scenes and lectures keep passing.
"""

import re

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import Outcome
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.formatting import client_line, request_text
from learnetcd.stepping.simulator.setup import V2
from learnetcd.stepping.simulator.statelines import state_line
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import strictly_printable

PHRASES = (
    (r"^(c\d+) rejected", r"\1 refused"),
    (r"^(c\d+) notified", r"\1 told"),
    (r"compacted at revision (\d+)", r"what was before revision \1 is forgotten"),
    (r"v3 revoke lease", "v3 end lease"),
    (r"v3 checkpoint", "v3 note the time that is left:"),
    (r"(v3 |\()atomically", r"\1at once"),
    (r"all keys from (.+?)(?=@\d|[,)]| else | at revision | from the role )", r"all from \1 on"),
    (r"v3 enable authentication", "v3 switch authentication on"),
    (r"v3 disable authentication", "v3 switch authentication off"),
    (r"v3 authenticate (the user [^@]+)", r"v3 give \1 a token"),
    (r"v3 revoke ([^@]+?) (from the (?:user|role) [^@ ]+)", r"v3 revoke \2 \1"),
)
"""(a pattern for the current wording, the old wording)."""

TRACE_WORDS = {
    "answers": "responds",
    "compares": "transaction branch",
    "ends": "revokes cancels",
    "forgets": "compacts",
    "leads": "leader",
    "refused": "rejects",
    "refuses": "rejects",
    "stand": "election TimeoutNow",
    "stands": "starts election",
    "stored": "appends",
    "tells": "notifies",
    "tries": "lowers next index",
    "snapshot": "InstallSnapshot snapshot",
}
"""Words of old trace sentences and their successors, which help to refresh an old quote."""


def state_line_spellings(world: World, member: int) -> tuple[str, ...]:
    """A member's state line, followed by its earlier spellings."""
    prefixed = state_line(world, member, api=V2)  # as in a v2 cluster, with `v3` before v3 entries
    return state_line(world, member), prefixed, to_old_wording(prefixed)


def result_spellings(record: ClientRecord) -> tuple[str, ...]:
    """The state of a request, followed by its earlier spellings."""
    line = old = client_line(record)
    is_done = record.answer is not None and record.answer.outcome is Outcome.DONE
    has_no_result = is_done and line.endswith(f"{record.request_id} done")
    if has_no_result and isinstance(record.request, V3Request):
        old = f"{line} ok"
    return line, old, to_old_wording(old)


def request_spellings(record: ClientRecord) -> tuple[str, ...]:
    """A request with its state, followed by its earlier spelling."""
    line, old, _ = result_spellings(record)
    request = record.request
    text = prefixed = request_text(request)
    if isinstance(request, V3Request):
        text = strictly_printable(text)
        prefixed = strictly_printable(f"v3 {request}")
    return f"{text} {line}", f"{prefixed} {old}"


def to_old_wording(line: str) -> str:
    """A state line or a result, as earlier releases printed it."""
    for current, old in PHRASES:
        line = re.sub(current, old, line)
    return line
