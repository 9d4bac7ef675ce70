"""The list of scenarios: in the menu, on the command line, and in the error for a wrong name."""

from learnetcd.cli import main
from learnetcd.tiny_stepper.frontends.scenarios import catalog
from learnetcd.tiny_stepper.frontends.scenarios.listing import scenario_groups
from learnetcd_tui import kubectl
from learnetcd_tui.app import handover
from tests.tui.screen_helpers import SMALL, tiny_app
from tests.tui.terminal_user import use

NAMES = [name for group in scenario_groups().values() for name in group]


def test_each_scenario_of_the_catalog_is_listed_once():
    groups = [value for value in vars(catalog).values() if isinstance(value, tuple)]
    known = {one.name for group in groups for one in group if isinstance(one, catalog.Scenario)}
    assert known | set(kubectl.SCENARIOS) <= set(NAMES)
    assert len(NAMES) == len(set(NAMES))


def test_the_option_without_a_name_lists_them_within_80_columns(capsys):
    assert main(["tui", "--scenario"]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert [line.split()[0] for line in lines if line.startswith(" ")] == NAMES
    assert max(map(len, lines)) <= 80


def test_a_wrong_name_gets_the_closest_one_of_any_kind(capsys):
    assert main(["tui", "--narrate", "--scenario", "locks"]) == 2
    error = capsys.readouterr().err
    assert "Did you mean 'lock'?" in error
    assert all(name in error for name in NAMES)


def test_the_menu_opens_a_scenario_that_is_found_by_what_it_shows(monkeypatch):
    commands = []
    monkeypatch.setattr(handover, "run_command", lambda _app, command, _: commands.append(command))

    async def scenario(user):
        await user.type("/", "scenario", "enter")
        assert "What etcd is used for" in user.screen
        await user.type("fencing", "enter")

    use(tiny_app(), scenario, size=SMALL)
    assert commands[0].startswith("learnetcd tui --tiny --scenario lock")
