"""A retired exercise cannot be checked, but the files that name it still open."""

import json
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd.stepping.simulator.language.scene_runner import play
from learnetcd_lessons import certificate
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import all_ids, chapters, label_of
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.old_files.retired_exercises import RETIRED_EXERCISES, find_retired
from learnetcd_lessons.old_files.retired_scenes import retired_scenes


def test_no_exercise_has_the_id_or_the_label_of_a_retired_one():
    assert [id_ for id_ in all_ids() if find_retired(id_) or find_retired(label_of(id_))] == []


def test_a_solved_one_keeps_its_tick_and_its_file(tmp_path: Path, monkeypatch, capsys):
    progress = {"1.4": {"done": True}, "1.2": {"tries": 3}}
    folder.write(tmp_path / folder.PROGRESS_FILE, json.dumps(progress))
    answer = tmp_path / "01_one_box_one_key/4_member_id.py"
    folder.write(answer, "# mine")
    monkeypatch.chdir(tmp_path)
    assert main(["lesson", "hint", "read_answer"]) == 0  # rewrites the progress file
    assert main(["lesson", "list"]) == 0
    listing = capsys.readouterr().out
    assert "x Compute a member ID" in listing
    assert RETIRED_EXERCISES["1.2"].title not in listing
    assert Progress.read(tmp_path).for_exercise("1.2").tries == 3
    assert answer.read_text() == "# mine"


@pytest.mark.parametrize("name", ["11.4", "11.f", "11.follow", "follow"])
def test_an_assignment_that_lists_one_names_the_version_that_grades_it(name, tmp_path, capsys):
    (tmp_path / "hw.toml").write_text(f'students = ["ann"]\n[points]\n{name} = 1')
    assert main(["lesson", "assign", str(tmp_path / "hw.toml")]) == 2
    assert "use learnetcd 0.17.0" in " ".join(capsys.readouterr().err.split())


@pytest.mark.parametrize("format_", certificate.FORMATS)
def test_a_certificate_that_lists_one_opens_but_does_not_confirm_it(format_, tmp_path: Path):
    solutions = {"1.2": {".txt": "time out S1"}}
    titles = certificate.current_titles(solutions)
    if format_ == 1:
        titles = certificate.first_edition_titles()
    work = certificate.CertificateData(solutions, {}, "Ann", "2026-01-01", "0.1.0", format_, titles)
    line = certificate.solution_line("1.2", ExerciseResult(True, "", acts=1), work)
    page = tmp_path / "certificate.html"
    page.write_text(certificate.render_page(work, {"1.2": line}), "utf-8")
    report = certificate.verify(page, runs_programs=False)
    assert (report.error, report.checked, report.renamed) == ("", 0, ())
    assert report.outdated == ("An election with one voter [1.f]: it is no longer in the course",)


def test_a_retired_scene_still_opens_by_name_and_proves_its_claim():
    scenes = [each.scene(name) for each in chapters() for name in retired_scenes(each.folder)]
    assert len(scenes) == 6
    assert [mismatch for scene in scenes for mismatch in play(scene).mismatches] == []
