"""The incidents on the site: their list, and a page for each. None of them names a cause."""

from __future__ import annotations

from learnetcd.figures.svg import element
from learnetcd.simulator.language.library import INCIDENTS, load_scene
from learnetcd.simulator.language.scene_file import Incident
from learnetcd_book import frames
from learnetcd_book.chapter_page import raw_html
from learnetcd_book.scene_pages import ORPHAN

INVITATION = '<a href="on-call.html">Go on call</a>'
"""For the start page."""

INTRODUCTION = """\
# On call

Something is wrong with etcd, and you have what an operator has: an alert, a graph and a terminal.
Find the cause and repair it, with the commands that you would use on real servers. Here you can
undo a mistake, ask for a hint, and look inside the cluster.
"""
CLOSING = "[Chapter 19](19_operating_etcd.ipynb) takes these repairs to real servers."


def pages() -> dict[str, str]:
    """The texts, by the names of their files."""
    incidents = {name: found for name in INCIDENTS if (found := load_scene(name).incident)}
    cards = (
        element(
            "a",
            element("strong", f"{number}. {incident.alert_title}"),
            element("span", incident.alert_text.partition(". ")[0].removesuffix(".") + "."),
            href=f"scenes/{name}.html",
        )
        for number, (name, incident) in enumerate(incidents.items(), 1)
    )
    start = element(
        "a", "Take the first call", href=f"scenes/{INCIDENTS[0]}.html", class_="next-step"
    )
    listed = element("p", start) + element("div", *cards, class_="scene-cards alerts")
    return {
        "on-call.md": f"{INTRODUCTION}\n{raw_html(listed)}\n\n{CLOSING}\n",
        **{f"scenes/{name}.md": incident_page(name, one) for name, one in incidents.items()},
    }


def incident_page(name: str, incident: Incident) -> str:
    """Return an incident's page, which takes the whole window."""
    back = element("a", "‹ All incidents", href="../on-call.html")
    body = f'<div class="on-call-page">{back}{frames.stage_element(name)}</div>'
    return f"{ORPHAN}# On call: {incident.alert_title}\n\n{raw_html(body)}\n"
