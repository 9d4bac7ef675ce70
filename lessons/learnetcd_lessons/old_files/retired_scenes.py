"""The scenes that a chapter no longer shows. A stored lecture may say `scene: 7 entry-by-entry`."""

from importlib.resources import files


def retired_scenes(chapter_folder: str) -> dict[str, str]:
    """Return the texts of a chapter's retired scenes, by name."""
    folder = files(__package__) / "scenes" / chapter_folder
    paths = folder.iterdir() if folder.is_dir() else ()
    return {path.name.removesuffix(".txt"): path.read_text("utf-8") for path in paths}
