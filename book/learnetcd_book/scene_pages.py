"""The pages that the site adds to the book: one per scene, and one for shared runs.

    scenes/first-leader.md      what it shows, and its stepper
    scenes/index.md             all scenes, by topic
    on-call.md                  the incidents, which are scenes too
    run.md                      opens the run in a link: run.html#LE1-...
    teach.md                    the lectures (see `teach_page`)
    lists/files.md              for the course's overview: the reader's answers as a file

A scene with captions opens at the beat that shows its claim. Any other opens at its start, which
its first note describes.
"""

from collections.abc import Iterator, Mapping
from itertools import groupby

from learnetcd.stepping.simulator.language.library import INCIDENTS, load_scene, scene_names, scenes
from learnetcd.stepping.simulator.language.scene_file import CAPTION, Scene
from learnetcd.stepping.simulator.language.scene_header import Incident
from learnetcd.stepping.stage.assembly.titles import next_scene, title
from learnetcd.views.controller.start_here import START_HERE
from learnetcd.views.figures.svg import Markup, element
from learnetcd_book import frames, indexes, teach_page
from learnetcd_book.chapter_page import raw_html
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.content.markup import inline_html

SHARED_RUN_STEPPER = '<details class="frames" open><summary>The shared run</summary></details>'
"""The stepper for the run in the page's own address."""
RUN = f"""\
# A shared run

```{{raw}} html
{SHARED_RUN_STEPPER}
```

A link to a run consists of this page's address, `#`, a share code and optionally a step, as in
`run.html#LE1-...@12`. In the TUI, press `x` to export a run's share code.
"""

ORPHAN = "---\norphan: true\n---\n"
"""The front matter for a page that does not appear in the menu."""
FILES = """\
You can do the exercises right on these pages. Your answers are stored in this browser.
A chapter gets a tick once you have answered its questions correctly, and solved the required
exercises that run in a browser.

```{raw} html
<div class="own-files"></div>
<p>Each chapter is also a <a href="lab/lab/index.html?path=00_contents.ipynb">notebook</a>
that runs in your browser.</p>
```
"""

MENU = """\
```{toctree}
:hidden:
:caption: Explore

playground
on-call
walk
scenes/index
teach
```
"""
ON_CALL = """\
# On call

Something is wrong with etcd, and you have what an operator has: an alert, a graph and a terminal.
Find the cause and repair it, with the commands that you would use on real servers. Here you can
undo a mistake, ask for a hint, and look inside the cluster.
"""
AFTER_ON_CALL = (
    "[Chapter 19](19_operating_etcd.ipynb) takes these repairs to real servers, and "
    "[chapter 20](20_etcd_under_kubernetes.ipynb) explains the two on a Kubernetes node."
)

WITHOUT_THE_RULE = {
    "fig8-on": "fig8",
    "one-change-at-a-time": "two-membership-changes",
    "replace-member": "dead-member-counts",
}
"""For a scene that follows a rule, the scene that shows what goes wrong without it."""


def pages() -> dict[str, str]:
    """Return the Markdown of all these pages, by file name."""
    return {
        "lists/files.md": FILES,
        "lists/explore.md": MENU,
        "scenes/index.md": "\n".join(scene_list()),
        "run.md": ORPHAN + RUN,
        "teach.md": teach_page.page(),
        **incident_pages(),
        **{f"scenes/{name}.md": scene_page(load_scene(name)) for name in scene_names()},
    }


def scene_page(scene: Scene) -> str:
    """Return a scene's page. The introductory scenes link to one another."""
    following = next_scene(scene.name)
    next_page = f"{following}.html" if following else ""
    has_poster = any(line.symbol == CAPTION for line in scene.body)
    stage = frames.stage_element(scene.name, following=next_page, has_poster=has_poster)
    note = next(line.text for line in scene.body if line.symbol == "#")
    introduction = scene.claim
    if not has_poster:
        introduction += f"\n**What to watch for:** {note}"
    return "\n\n".join(
        [
            ORPHAN + f"# {title(scene.name).removesuffix('.')}",
            introduction,
            raw_html(element("div", stage, class_="scene-page")),
            next_link(scene.name),
            "",
        ]
    )


def next_link(name: str) -> str:
    """Return the link to what a reader should open after a scene."""
    introductory = list(START_HERE)
    if other := WITHOUT_THE_RULE.get(name):
        return f"Without this rule: [{title(other)}]({other}.md)"
    if name not in introductory:
        return "[All scenes](index.md)"
    if name == introductory[-1]:
        chapter_link = indexes.link(chapters()[0]).replace("](", "](../")  # it is outside `scenes/`
        return f"That was the last of the five. Continue with chapter {chapter_link}."
    following = introductory[introductory.index(name) + 1]
    return f"Next: [{title(following)}]({following}.md) {START_HERE[following]}"


def scene_list() -> Iterator[str]:
    """The introductory scenes, and then all scenes below their topics."""
    yield "# Scenes\n\n## Raft in five runs\n"
    yield "Step through these runs, in order. They assume no prior knowledge.\n"
    yield cards(START_HERE, "../")
    for topic, group in groupby(scenes(), lambda scene: scene.topic):
        yield f"\n## {topic.capitalize()}\n"
        yield cards({scene.name: scene.name for scene in group}, "../")


def cards(subtitles: Mapping[str, str], root: str) -> str:
    """Links to scenes, each with its thumbnail, its title and a subtitle."""
    links = [
        element(
            "a",
            element("img", src=f"{root}_static/thumbnails/{name}.svg", alt="", loading="lazy"),
            element("strong", title(name)),
            element("span", subtitle),
            href=f"{root}scenes/{name}.html",
        )
        for name, subtitle in subtitles.items()
    ]
    return raw_html(element("div", *links, class_="scene-cards"))


def incident_pages() -> dict[str, str]:
    """Return the list of the incidents, and a page for each. None of them names a cause."""
    incidents = {}
    for name in INCIDENTS:
        if incident := load_scene(name).incident:
            incidents[name] = incident
    links = (
        element(
            "a",
            element("strong", f"{number}. {incident.alert_title}"),
            element("span", first_sentence(incident.alert_text)),
            href=f"scenes/{name}.html",
        )
        for number, (name, incident) in enumerate(incidents.items(), 1)
    )
    start = element(
        "a",
        "Take the first call",
        href=f"scenes/{INCIDENTS[0]}.html",
        class_="next-step",
        data_continue="incidents",
    )
    body = element("p", start) + element("div", *links, class_="scene-cards alerts")
    texts = {"on-call.md": f"{ON_CALL}\n{raw_html(body)}\n\n{AFTER_ON_CALL}\n"}
    for name, incident in incidents.items():
        texts[f"scenes/{name}.md"] = incident_page(name, incident)
    return texts


def first_sentence(text: str) -> Markup:
    """Return the first sentence of a text, as HTML."""
    sentence = text.partition(". ")[0].removesuffix(".")
    return Markup(inline_html(f"{sentence}."))


def incident_page(name: str, incident: Incident) -> str:
    """Return an incident's page, which takes the whole window."""
    back = element("a", "‹ All incidents", href="../on-call.html")
    body = f'<div class="on-call-page">{back}{frames.stage_element(name)}</div>'
    return f"{ORPHAN}# On call: {incident.alert_title}\n\n{raw_html(body)}\n"
