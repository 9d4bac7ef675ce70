"""`learnetcd tui --scenario discovery`, as a user sees it."""

from learnetcd.recipes.demo.demos import DEMOS
from learnetcd.tiny_stepper.frontends.uses.run import UseRun
from learnetcd_tui.app.use_application import UseApplication
from learnetcd_tui.narrate_tiny import Narrator
from learnetcd_tui.option_names import USES
from tests.tui.terminal_user import use


def test_each_demo_is_a_scenario():
    assert tuple(DEMOS) == USES


def test_the_naive_version_is_one_key_away_and_a_fault_asks_whom_it_hits():
    async def scenario(user):
        await user.type("o", "right", "e")
        assert "register_naively()" in user.screen
        await user.type("e")
        assert "put()" in user.screen
        await user.type("escape", "K")
        assert "one of etcd's members" in user.screen
        await user.type("web1", "enter")
        assert "dead, but still listed" in user.screen
        await user.type("o", "o")
        assert "dead, but still listed" in user.screen
        await user.type("z", "z", "z")
        assert "alive, and listed" in user.screen
        assert "Shift-Z" not in user.screen
        await user.type("K", "enter", "home")
        assert "(kill web1) is ahead" in user.screen
        assert "e code" not in user.screen
        await user.type("0", "end")
        assert "BROKEN" in user.screen
        await user.type("/", "enter")
        assert "What etcd is used for" in user.screen

    use(UseApplication(UseRun("discovery"), "", (), animates=False), scenario, size=(80, 24))


def test_narration_has_the_naive_version_and_the_faults():
    said = []
    application = UseApplication(UseRun("discovery"), "", (), animates=False)
    Narrator(application, said.append).run(["o", "", "K web1", "U"])
    assert "web1: dead, dead, but still listed." in said
    assert said[-1] == "There is nobody to resume."
