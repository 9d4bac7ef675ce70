"""The web page of a failure in the Raft lab."""

from playwright.sync_api import Page, expect

from learnetcd.checks.raft_lab import film, runner
from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.stages import STAGES
from learnetcd.checks.tiny.editions import FOLDER
from learnetcd.views.widgets.stage_page import render_beats_page


def test_nothing_covers_the_failure_and_its_traceback_keeps_its_lines(page: Page, tmp_path):
    source = (FOLDER / "raft.py").read_text("utf-8").replace("votes.add(", "votes.append(")
    (tmp_path / "raft.py").write_text(source, "utf-8")
    program = Program.load(tmp_path / "raft.py")
    failure = runner.first_failure(program, STAGES["elections"])
    assert failure
    recorded = film.record(program, failure)
    page.set_content(render_beats_page(recorded.title, recorded.beats))
    page.keyboard.press("End")
    last = len(recorded.beats) - 1
    expect(page.locator(".position")).to_have_text(f"{last} of {last}")
    expect(page.locator(".violation")).to_have_text("AttributeError")
    expect(page.locator(".code-line.decisive")).to_contain_text("votes.append(voter)")
    page.keyboard.press("ArrowRight")
    expect(page.get_by_role("dialog")).to_have_count(0)
    page.get_by_role("button", name="Why?").click()
    expect(page.locator(".pane-body p")).to_contain_text(
        ["votes.append(voter)", "called from line"]
    )
