"""The site's playground."""

from playwright.sync_api import Page, expect

from learnetcd.stepping.playground.sandbox import Sandbox
from learnetcd_lessons.content.chapter import exercise_by_id
from tests.lab.conftest import PAGE_ERRORS
from tests.lab.site.pages import PYTHON_MS, UNTIL_STORED
from tests.lab.test_lab import save_screenshot


def test_the_playground_measures_a_shared_cluster_and_ticks_a_level(site: str, page: Page):
    page.emulate_media(reduced_motion="reduce")  # the cluster does not run by itself
    page.goto(f"{site}/playground.html")
    prompt = page.get_by_label("etcdctl command")
    expect(page.locator(".took")).to_have_text("13 ms")
    page.get_by_role("button", name="S2's disk").press("Enter")
    page.get_by_role("heading", name="Try to").click()
    expect(page.get_by_role("dialog")).to_be_hidden()
    page.get_by_role("button", name="S1's disk").press("Enter")
    page.get_by_role("button", name="Slow: 500 ms").press("Enter")
    expect(page.locator(".tries .reached")).to_contain_text("every write", timeout=PYTHON_MS)
    expect(page.locator(".disk.slow .speed")).to_have_text("500 ms")
    expect(page.locator(".timing")).to_contain_text("No write can bypass the leader, S1")
    page.locator(".member.leader").click()
    page.get_by_role("button", name="Crash S1").click()
    expect(page.locator(".crashed .name")).to_have_text("S1")
    link = page.evaluate("location.href")  # `page.url` learns of a change later

    page.get_by_role("button", name="Break it").click()
    page.get_by_role("button", name="Level 2:").click()
    goal = page.locator(".goals")
    expect(goal).to_contain_text("Elect two leaders in one term", timeout=PYTHON_MS)
    expect(goal.locator(".reached")).to_have_count(0)
    expect(page.locator(".le-stage .heading")).to_have_text("Level 2")
    chapter, exercise = exercise_by_id("3.4")
    solution = chapter.text(f"{exercise.name}/solution.txt").splitlines()
    prompt.fill("\n".join(line for line in solution if line and not line.startswith("#")))
    prompt.press("Enter")
    expect(goal.locator(".reached")).to_have_count(1, timeout=PYTHON_MS)
    expect(page.get_by_role("button", name="Next level")).to_be_visible()
    expect(page.get_by_role("button", name="Start over")).to_have_count(1)
    assert page.evaluate(UNTIL_STORED, ["broken vote-memory\n", PYTHON_MS])

    page.goto(link)
    expect(page.locator(".crashed .name")).to_have_text("S1")
    expect(page.locator(".speed").first).to_have_text("500 ms")
    expect(page.locator(".loading")).to_have_count(0)
    assert PAGE_ERRORS == []


def test_a_shared_playground_says_that_it_is_loading(site: str, page: Page):
    page.add_init_script("window.Worker = class extends EventTarget { postMessage() {} }")
    page.goto(f"{site}/playground.html#{Sandbox.open().share_code()}")
    expect(page.get_by_text("Loading the shared cluster")).to_be_visible()
    expect(page.locator(".client-graph")).to_be_hidden()
    save_screenshot(page, "playground loading")


def test_the_playground_answers_questions_about_a_table_of_logs(site: str, page: Page):
    page.goto(f"{site}/playground.html#logs")
    stage = page.locator(".le-stage")
    expect(stage).to_contain_text("These logs can happen", timeout=PYTHON_MS)
    page.get_by_role("button", name="Why?").click()
    page.get_by_role("button", name="Show me a loss").click()
    expect(stage).to_contain_text("S5 overwrite S1's entry 2", timeout=PYTHON_MS)
    page.get_by_label("The table of logs").fill("1 3 2")
    page.get_by_role("button", name="Can this happen?").click()
    expect(page.locator(".side")).to_contain_text("cannot happen", timeout=PYTHON_MS)
    expect(page.locator(".log-cell.outlined")).to_have_text(["3", "2"])
