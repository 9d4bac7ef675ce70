"""`learnetcd tui --scenario discovery`, as a user sees it."""

import pytest

from learnetcd import UserError, cli
from learnetcd.recipes.demo.demos import DEMOS
from learnetcd.tiny_stepper.frontends.uses.run import SystemRun, UseRun
from learnetcd_tui.app.client_application import open_client
from learnetcd_tui.app.use_application import UseApplication, open_use
from learnetcd_tui.narrate_tiny import Narrator
from learnetcd_tui.option_names import USES, selects_tiny, selects_use
from tests.support.paths import ROOT
from tests.support.waiting import eventually
from tests.tui.terminal_user import use


def parse(*words):
    args = cli.build_parser().parse_args(["tui", *map(str, words)])
    assert selects_tiny(args)
    assert selects_use(args)
    return args


def test_each_demo_is_a_scenario():
    assert tuple(DEMOS) == USES


def test_the_naive_version_is_one_key_away_and_a_fault_asks_whom_it_hits():
    async def scenario(user):
        await user.type("o", "right", "e")
        assert "serve()" in user.screen
        await user.type("e", "e")
        assert "put()" in user.screen
        await user.type("escape", "enter")
        assert "sends put /services/web/web1" in user.screen
        assert "0.00 s" in user.screen, "the members have the programs' clock"
        await user.type("escape", "K")
        assert "one of etcd's members" in user.screen
        await user.type("web2", "enter", "o", "o")
        assert "web2 is killed" in user.screen
        assert "U restart" in user.screen
        await user.type("home")
        assert "(kill web2) is ahead" in user.screen
        await user.type("0", "end")
        assert "web1 is dead, but still listed" in user.screen
        await user.type("/", "enter")
        assert "What etcd is used for" in user.screen

    use(UseApplication(UseRun("discovery"), "", (), animates=False), scenario, size=(80, 24))


def test_narration_has_the_naive_version_and_the_faults():
    said = []
    application = UseApplication(UseRun("discovery"), "", (), animates=False)
    Narrator(application, said.append).run(["o", "", "K web1", "H"])
    assert any("web1 is killed" in line for line in said)
    assert said[-1] == "There is nobody to reconnect."


def test_saving_a_fix_searches_again_and_a_mistake_names_its_line(tmp_path):
    path = tmp_path / "cron.py"
    text = (ROOT / "examples/cron.py").read_text()
    path.write_text(text)
    run, build = open_client(parse("--scenario", path), None, 1)

    async def wait_for(user, words):
        await eventually(lambda: words in user.screen, lambda: user.screen)

    async def scenario(user):
        await user.type("end")
        assert "BROKEN" in user.screen
        path.write_text(text.replace("day > 3", "day > 4"))
        await wait_for(user, "edit 1 has been tried")
        path.write_text(text.replace("await mailer.send", "mailer.send"))
        await wait_for(user, "without `await`")
        path.write_text(text.replace("self.sent.append(day)", "self.sent = [*{*self.sent, day}]"))
        await wait_for(user, "no failure in")
        assert "The guarantee holds" in user.screen

    use(build(run, animates=False), scenario, size=(100, 30))


def test_a_run_of_ones_own_file_is_saved_without_its_code(tmp_path):
    path, saved = ROOT / "examples/cron.py", tmp_path / "cron.run"
    run, build = open_use(parse("--scenario", path))
    said = []
    Narrator(build(run, animates=False), said.append).run(["", "C Bob", f"w {saved}"])
    assert said[-1].endswith(f"{saved} --scenario {path}")
    again, build = open_use(parse(saved, "--scenario", path))
    assert [one.step.caption for one in again.moments] == [one.step.caption for one in run.moments]
    assert (len(again.own_faults), len(again.plan), build.keywords["notice"]) == (1, 1, "")
    with pytest.raises(UserError, match="Add --scenario"):
        open_use(parse(saved))
    saved.write_text(saved.read_text().replace('"cut"', '"melt"'))
    with pytest.raises(UserError, match="damaged"):
        open_use(parse(saved, "--scenario", path))


def test_a_later_find_waits_for_a_key():
    found, build = open_use(parse("--scenario", ROOT / "examples/cron.py"))
    run = SystemRun(found.system, (), None, 1, size=1)
    application = build(run, animates=False)
    application._show("", found)
    assert application.use is run
    application.start_again()
    assert application.use is found
