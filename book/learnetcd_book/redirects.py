"""Pages at the old addresses of chapters and scenes, which redirect to the current ones."""

from __future__ import annotations

from learnetcd.old_names.moved import new_path
from learnetcd.old_names.scenes import SCENES
from learnetcd_lessons.content.chapter import chapters

MOVED_MODULES = (
    "widgets",
    "session.session",
    "session.views",
    "core.raft",
    "core.member.member",
    "core.member.inputs",
    "core.member.effects",
)
"""Earlier pages of the API reference."""

PAGE = """\
<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>This page has moved</title>
<link rel="icon" href="data:,">
<link rel="canonical" href="{target}">
<script>location.replace("{target}" + location.search + location.hash)</script>
<noscript><meta http-equiv="refresh" content="0; url={target}"></noscript>
<p>This page has moved to <a href="{target}">{target}</a>.</p>
</html>
"""


def pages(*, has_scenes: bool) -> dict[str, str]:
    """Return the redirecting pages, by path. A static host cannot send an HTTP redirect."""
    targets = {each.old_slug: each.slug for each in chapters() if each.old_slug != each.slug}
    targets |= {f"learnetcd.{old}": f"learnetcd.{new_path(old)}" for old in MOVED_MODULES}
    if has_scenes:
        targets |= {f"scenes/{old}": new for old, new in SCENES.items()}
    return {f"{old}.html": PAGE.format(target=f"{new}.html") for old, new in targets.items()}
