"""The stage shows a chapter's scene under its title, not under its file name."""

from learnetcd.stepping.stage import Stage
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.terminal.pages import open_scene_session


def test_every_scene_of_the_course_has_a_title():
    scenes = [
        chapter.shown_scene(name) for chapter in chapters() for name in chapter.referenced_scenes()
    ]
    assert [scene.name for scene in scenes if not scene.title] == []


def test_the_stage_shows_the_scene_title():
    scene = chapter_by_number(1).scene("failover")
    assert Stage(open_scene_session(scene)).view().title == scene.title == "The leader crashes"
