"""Raft's state, messages and rules, in columns that fit on one page."""

from learnetcd_book.printed.markup import call, capitalized, inline, raw, string
from learnetcd_lessons.content.raft_page import Guard, Job, Message, raft_page
from learnetcd_lessons.content.unnumbered import RAFT


def raft_on_one_page() -> str:
    """Return the page, which `layout/raft_page.typ` lays out."""
    page = raft_page()
    boxes = [
        call("raft-variables", inline(place), *map(inline, variables))
        for place, variables in page.state.items()
    ]
    return call(
        "raft-page",
        inline(RAFT.title),
        inline(page.introduction),
        call("raft-state", *boxes),
        call("raft-messages", inline(page.about_messages), *map(_message, page.messages)),
        call("raft-rules", *map(_job, page.jobs)),
    )


def _message(message: Message) -> str:
    sender = inline(message.sender.lower())
    return call(
        "raft-message", sender, raw(message.name), raw(message.fields), inline(message.reply)
    )


def _job(job: Job) -> str:
    return call("raft-job", inline(job.title), inline(job.procedure), *map(_guard, job.guards))


def _guard(guard: Guard) -> str:
    names = (guard.switch, guard.method.removeprefix("Raft."), str(guard.chapter))
    accident = inline(capitalized(guard.accident))
    arguments = ", ".join(map(string, names))
    return call(f"raft-rule.with({arguments})", inline(guard.rule), accident)
