"""The stage and the student's page in WebKitGTK, which shares Safari's engine."""

import os
import shutil

import pytest
from selenium.webdriver import WebKitGTK, WebKitGTKOptions, WebKitGTKService

from learnetcd.checks.bench.site import serve_folder
from learnetcd.stepping.session.session import Session
from learnetcd.views.widgets.stage_page import render_stage_page
from learnetcd_lectures.parts import Question
from learnetcd_lectures.room import Room
from learnetcd_lectures.room_server import serve_room
from tests.lab.test_stage import scene
from tests.support.waiting import wait_until

# Selenium's own driver for WebKitGTK causes this warning.
pytestmark = pytest.mark.filterwarnings("ignore:setting remote_server_addr")


@pytest.fixture
def webkit(request):
    service = WebKitGTKService(shutil.which("WebKitWebDriver"))
    with WebKitGTK(options=WebKitGTKOptions(), service=service) as driver:
        driver.set_window_size(1000, 720)
        yield driver
        if folder := os.environ.get("LEARNETCD_PHOTOGRAPHS"):
            driver.save_screenshot(f"{folder}/webkit {request.node.name}.png")


def find(webkit, selector):
    wait_until(lambda: webkit.find_elements("css selector", selector), f"no {selector} appears")
    return webkit.find_element("css selector", selector)


def click(webkit, selector):
    """Click from JavaScript, because the driver's own click can hang."""
    script = "arguments[0].dispatchEvent(new MouseEvent('click', {bubbles: true}))"
    webkit.execute_script(script, find(webkit, selector))


def test_an_exported_run_plays_to_its_election(webkit, tmp_path):
    (tmp_path / "index.html").write_text(render_stage_page(scene("first-leader")), "utf-8")
    with serve_folder(tmp_path) as (address, _):
        webkit.get(address)
        assert find(webkit, ".leader .name").get_property("textContent") == "S2"
        ground = find(webkit, ".scene").value_of_css_property("background-color")
        assert ground == "rgb(251, 250, 246)"


def test_a_student_votes(webkit, tmp_path):
    room = Room(tmp_path / "class.room")
    with serve_room(room, port=0) as address:
        room.show(Session.open(seed=7))
        room.ask(Question("Which member starts an election first?", ("S1", "S2", "S3")))
        webkit.get(address)
        find(webkit, "#stage .member")
        click(webkit, "#card button")
        wait_until(lambda: room.counts() == (1, 0, 0), room.counts)
