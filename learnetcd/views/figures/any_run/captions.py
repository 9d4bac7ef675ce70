"""A player's caption, completed with what only the player's picture would show."""

from collections.abc import Iterator, Sequence

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import decisions, load, world_queries
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.assembly.passage import Passage
from learnetcd.stepping.stage.captions import BeatText
from learnetcd.stepping.stage.captions.requests import describe_request
from learnetcd.stepping.stage.frames.clients import client_from_record, is_drawn
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.util.text import count, join_with_and
from learnetcd.view_model.model.sentence import Sentence
from learnetcd.views.figures.any_run.passes.summary import PREDICATES

CONDITIONS = (
    decisions.Delay,
    decisions.SetWeather,
    decisions.SlowApply,
    decisions.SetLoad,
    decisions.ChangeSettings,
    decisions.SetProfile,
)
"""A player gives these no beat, but a figure must show from where on they hold."""
MAX_NAMED_FAILURES = 2


def text_of(passage: Passage) -> BeatText:
    """The text of a passage that has some steps."""
    text = passage.text
    steps = passage.context.steps
    world = passage.context.world
    if isinstance(steps[0].decision, CONDITIONS):
        caption = " ".join(dict.fromkeys(_conditions(steps)))
        members = tuple({world_queries.member_of(step.decision) for step in steps})
        return text._replace(kind="action", caption=caption, focus=members)
    if load.is_write(steps[0].decision):
        return text._replace(kind="request", caption="The load sends a write.")
    return text._replace(caption=Sentence(text.caption, *_other_failures(steps, world)))


def _conditions(steps: Sequence[Step]) -> Iterator[str]:
    """A sentence for each. The links that get the same delay share one."""
    links_by_delay: dict[tuple[int, int], list[str]] = {}
    for step in steps:
        match step.decision:
            case decisions.Delay(sender, receiver, low, high) if len(steps) > 1:
                links = links_by_delay.setdefault((low, high), [])
                links.append(f"{member_name(sender)}→{member_name(receiver)}")
            case _:
                yield step.sentence
    for (low, high), links in links_by_delay.items():
        delay = f"{low:,}" if low == high else f"{low:,} to {high:,}"
        yield f"Messages now take {delay} ms on {join_with_and(links)}."


def _other_failures(steps: Sequence[Step], world: World) -> Iterator[str]:
    """One step can end many requests, and its caption is about at most one."""
    events = (step.cause.event or step.decision for step in steps if step.cause)
    told = getattr(next(events, None), "request_id", 0)
    updates = (update for step in steps for update in step.client_updates)
    ended = [new for old, new in updates if not old.watches and new.request_id != told]
    for state in ("failed", "unknown"):
        records = (
            record
            for record in ended
            if is_drawn(record) and client_from_record(record).state == state
        )
        if names := [describe_request(record, world) for record in records]:
            singular, plural = PREDICATES[state]
            subject = join_with_and(names)
            if len(names) > MAX_NAMED_FAILURES:
                subject = count(len(names), "other request" if told else "request")
            yield f" Also, {subject} {singular if len(names) == 1 else plural}."
