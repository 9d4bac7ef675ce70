"""Links from the manual to definitions in the source, whose line numbers `make stored` updates.

    [`clients.submit`](../learnetcd/etcd/member/clients.py#L72)
    [`Member.step`](../learnetcd/etcd/member/member.py#L180)

A link's text names the definition, and may begin with the name of its module.
"""

import re

from learnetcd.util.source_lookup import source_of

SOURCE_LINK = re.compile(r"\[`(?P<text>[\w.]+)`\]\(\.\./(?P<path>learnetcd/[\w/]+)\.py#L\d+\)")


def update_links(text: str) -> str:
    """Give each link its definition's current line. Raise `UserError` if one is missing."""

    def current(link: re.Match[str]) -> str:
        _, line, _ = source_of(symbol_of(link))
        return f"[`{link['text']}`](../{link['path']}.py#L{line})"

    return SOURCE_LINK.sub(current, text)


def symbol_of(link: re.Match[str]) -> str:
    """Return the definition that a link names, as `module:qualified.name`."""
    module = link["path"].replace("/", ".")
    prefix = module.rpartition(".")[2] + "."
    return f"{module}:{link['text'].removeprefix(prefix)}"
