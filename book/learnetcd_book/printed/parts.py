"""The pages around the chapters: each part's opening and its end, and the book's closing page."""

from learnetcd_book.printed.markup import blocks, call, inline, string
from learnetcd_lessons.content.course import NUMERALS, ROUTES, Route, routes_after

CLOSING = """\
This book began by killing a leader, and finding that a key had survived. You can now explain why.
The key was in the logs of a majority before its client heard "OK". Any two majorities share a
member, and no member votes for a log that is less up to date than its own, so the next leader had
the key too. Every member then applied the same entries in the same order, and arrived at the same
store.

Most of what followed applies a few ideas again and again:

- **Write it down before you act on it.** A vote, an entry and a page of the database are each on
  disk before anything depends on them.
- **Number everything.** Terms expose an old leader, revisions an old read, fencing tokens an old
  holder of a lock, and the consistent index an entry that has already been applied.
- **Silence proves nothing.** A member that does not respond may be dead, slow or cut off, and a
  request that timed out may yet succeed. Raft uses time to make progress, but its log is safe
  whatever the clocks do.
- **Replication is not a backup.** Raft copies a mistake as faithfully as any other write.

None of these belongs to etcd alone. When you meet another distributed system, ask it the questions
that you asked here. Who may decide? What is on disk when the client gets its response? What happens
if the power fails now, or if this message arrives a minute late?

If you operate etcd, rehearse a restore before you need one. If you write programs that use it,
decide what each of them does when a request times out. And if you would like to work on etcd
itself, the tables in chapters 22 to 24 say where to begin reading
[its source](https://github.com/etcd-io/etcd/blob/v3.7.1/). You will recognize much of it.

Each rule in this book is there because something breaks without it, and you have seen those things
break. Thank you for reading.
"""


def opening(route: Route) -> str:
    """Return the page that begins a part."""
    return call(f"part.with({string(NUMERALS[route])})", inline(route.title), inline(route.advice))


def ending(route: Route) -> str:
    """Return the offer of the parts that can follow one. Paper offers only those ahead."""
    ahead = ROUTES[ROUTES.index(route) + 1 :]
    offered = [each for each in routes_after(route.numbers[-1]) if each in ahead]
    if not offered:
        return ""
    places = [f"{inline(f'*{each.title}*')} (#page-of({_label(each)}))" for each in offered]
    choice = " or ".join(filter(None, [", ".join(places[:-1]), places[-1]]))
    return call("end-of-part", f"This ends part {NUMERALS[route]}. You can continue with {choice}.")


def closing_page() -> str:
    """Return the page after the last chapter."""
    return call("unnumbered", inline("Afterword")) + blocks(CLOSING)


def _label(route: Route) -> str:
    return string(f"part-{NUMERALS[route]}")
