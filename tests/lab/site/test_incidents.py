"""Incidents on the site."""

from playwright.sync_api import Page, expect

from tests.lab.site.pages import INCIDENT, NODE_INCIDENT, PYTHON_MS
from tests.lab.test_lab import save_screenshot


def test_an_incident_is_repaired_on_a_phone_and_ends_with_its_film(site: str, page: Page):
    page.set_viewport_size({"width": 390, "height": 800})
    page.goto(f"{site}/scenes/{INCIDENT}.html")
    expect(page.locator(".alarm")).to_contain_text("Writes take half a second")
    expect(page.locator(".film")).to_be_hidden()
    prompt = page.get_by_role("textbox", name="etcdctl command")
    prompt.fill("etcdctl move-leader 2")
    prompt.press("Enter")
    page.get_by_role("button", name="Watch your repair").click(timeout=PYTHON_MS)
    expect(page.locator(".film")).to_contain_text("300 ms", timeout=PYTHON_MS)
    expect(page.locator(".notes .helped")).to_contain_text("move-leader 2")
    expect(page.get_by_role("link", name="Next incident")).to_be_visible()
    assert page.evaluate("document.documentElement.scrollWidth") <= 390


def test_a_manifest_is_edited_on_a_phone(site: str, page: Page):
    page.set_viewport_size({"width": 390, "height": 800})
    page.goto(f"{site}/scenes/{NODE_INCIDENT}.html")
    path, bump = "/etc/kubernetes/manifests/etcd.yaml", "--bump-revision 99 --mark-compacted"
    prompt = page.get_by_role("textbox", name="etcdctl command")
    prompt.fill(f"etcdutl snapshot restore /opt/backup/etcd.db --data-dir /new {bump}; vi {path}")
    prompt.press("Enter")
    editor = page.get_by_role("textbox", name=path)
    expect(editor).to_be_focused(timeout=PYTHON_MS)
    editor.fill(editor.input_value().replace("path: /var/lib/etcd", "path: /new"))
    save_screenshot(page, "manifest-on-a-phone")
    assert page.evaluate("document.documentElement.scrollWidth") <= 390
    page.get_by_role("button", name="Save").click()
    prompt.fill("kubectl get deployments")
    prompt.press("Enter")
    page.get_by_role("button", name="Watch your repair").click(timeout=PYTHON_MS)
    expect(page.locator(".film")).to_contain_text("volume", timeout=PYTHON_MS)
    save_screenshot(page, "layers-on-a-phone")


def test_the_prompt_wraps_long_output(site: str, page: Page):
    page.goto(f"{site}/scenes/{INCIDENT}.html")
    prompt = page.get_by_role("textbox", name="etcdctl command")
    prompt.fill("etcdctl endpoint status -w json")
    prompt.press("Enter")
    output = page.locator(".printed:visible")
    expect(output).to_contain_text('"revision"', timeout=PYTHON_MS)
    assert output.evaluate("output => output.scrollWidth <= output.clientWidth")
