"""A command or a search that names a member that cannot exist says so."""

import re

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language import member_commands, network_commands, scene_commands
from learnetcd.views.controller.controller import Controller
from learnetcd.views.pages.menu import Menu


@pytest.mark.parametrize("name", ["S0", "S9", "S12"])
def test_in_any_place_of_a_command(name):
    for form in (*member_commands.FORMS, *member_commands.DISK_FORMS, *network_commands.FORMS):
        for member in re.findall(r"S\d", form.example):
            with pytest.raises(UserError, match=f"There is no member {name}"):
                scene_commands.parse(form.example.replace(member, name))


@pytest.mark.parametrize("typed", ["crash S9", "kill s9", "timeout S9", "transfer S1 S9"])
def test_in_the_menu(typed):
    first, *_ = Menu(Controller(Session(new_cluster()))).find(typed)
    assert first.text == "There is no member S9. The members are S1, S2, S3."


def test_at_the_prompt():
    controller = Controller(Session(new_cluster()))
    controller.do("etcdctl", "crash S9")
    assert "There is no member S9" in controller.notice
