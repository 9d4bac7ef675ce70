"""What is typed or pasted after `$` in the tiny edition runs, or the prompt says what does not."""

import asyncio
import re

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL
from learnetcd.stepping.prompt.cluster.etcdctl_lines import reason_for_real_machine
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_clients import outcome_label
from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd.tiny_stepper.runs.prompt.commands import parse_input
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.runs.saved_run import read_run, write_run
from learnetcd.view_model.pictures import DATA, INSIDE, RAFT
from learnetcd_tui.app.etcdctl_prompt import send_input
from learnetcd_tui.app.tiny_application import TinyApplication
from learnetcd_tui.players.tiny_controller import TinyController
from tests.stepping.stage.model.test_member_map import assert_has_no_gap
from tests.tiny_stepper.typed import parse_command, request_of
from tests.tui.screen_helpers import SMALL
from tests.tui.terminal_user import use

PUT = api.Put("tea", "1")
GET = api.Range(api.only("tea"))
TRANSACTION = """\
etcdctl txn -i

  compares:
  version("tea") = "0"

  success requests (get, put, delete):
  put tea 1

  failure requests (get, put, delete):
  get tea
"""


@pytest.mark.parametrize(
    ("text", "requests"),
    [
        ("get tea   # read it back", [GET]),
        ("put tea 1; get tea", [PUT, GET]),
        ("put tea 1 &&\n  get tea", [PUT, GET]),
        ("# first\nput tea \\\n  1\n\nget tea\n", [PUT, GET]),
        ("put a#b '1; # \n2'", [api.Put("a#b", "1; # \n2")]),
        ("$ ETCDCTL_API=3 learnetcd etcdctl get tea\n$", [GET]),
        ("ann@host:~$ sudo /usr/local/bin/etcdctl get tea", [GET]),
        ('export E="etcdctl put" K=tea\n$E ${K} 1', [PUT]),
        ('K="tea "; put ${K}1', [PUT]),
        ('V="a  b"; W=$V; put tea "$W"', [api.Put("tea", "a  b")]),
        (
            f"{TRANSACTION}\nget tea",
            [api.Txn([api.Compare("tea", "version", "=", 0)], [PUT], [GET]), GET],
        ),
        (r"put tea $'a\tb'", [api.Put("tea", "a\tb")]),
        ("lease keep-alive --once 7; lease timetolive 7", [api.Renew(7), api.TimeLeft(7)]),
    ],
)
def test_an_input_is_read_as_a_shell_reads_it(text, requests):
    typed = parse_input(text)
    assert [request_of(line).message for line in typed.lines] == requests
    assert (typed.notes, typed.open_txn) == ([], None)


@pytest.mark.parametrize(
    ("text", "part"),
    [
        ("etcdctl --endpoints=$HOSTS get tea", "--endpoints"),
        ("ETCDCTL_CACERT=ca.pem get tea", "--cacert"),
        ("get tea --debug --dial-timeout=1s", "--debug and --dial-timeout"),
        ("docker exec -it db etcdctl get tea", "docker exec"),
        ("$ get tea\ndel tea", "without a prompt"),
    ],
)
def test_a_part_without_effect_is_named(text, part):
    typed = parse_input(text)
    assert [request_of(line).message for line in typed.lines] == [GET]
    assert part in " ".join(typed.notes)
    with pytest.raises(UserError, match="one command"):  # its callers show no notes
        parse_command(text)


@pytest.mark.parametrize(
    ("text", "part"),
    [
        ("put tea green tea", "no use for 'tea'"),
        ("put tea $COLOR", "COLOR} is not set"),
        ("put tea $(date)", "$(...)"),
        ("get tea | wc", "pipes"),
        ("get tea > file", "redirections"),
        ("get tea || put tea 1", "||"),
        ("watch tea &", "`&`"),
        ("watch tea -- ls", "`ls` cannot run here"),
        ("lock tea -- sh -c 'echo 1; rm x'", "`rm x` cannot run here"),
        ("for k in a b; do del $k; done", "`for`"),
        ("get <key>", "placeholder"),
        ("get tea --user=ann:secret", "no users"),
        ("ETCDCTL_API=2 etcdctl del tea", "only the v3 API"),
        ("export ETCDCTL_API=2; del tea", "only the v3 API"),
        ("set tea $COLOR", "COLOR} is not set"),
        ("set tea 1 --swap-with-value $COLOR", "COLOR} is not set"),
        ("KEY=tea", "no command"),
        ("txn\n\nget tea #again", "no comments"),
        ("txn\n\nput tea 1; get tea", "no use for 'get tea'"),
        ("put tea 1\ndefrag", "Nothing was sent, because of: defrag"),
    ],
)
def test_a_part_that_cannot_run_is_named(text, part):
    with pytest.raises(UserError) as error:
        parse_input(text)
    assert part in str(error.value)


@pytest.mark.parametrize(
    "text", ["put a `date`", "put a {1..3}", "get <(ls)", "(get a)", "[[ a ]]", "put a $[1]"]
)
def test_no_error_advises_syntax_that_this_prompt_lacks(text):
    with pytest.raises(UserError, match="does not support") as error:
        parse_input(text)
    assert "se `" not in str(error.value)
    assert "pipe" not in str(error.value)


@pytest.mark.parametrize("verb", [*ETCDCTL.subcommands(""), "snapshot save", "check perf"])
def test_the_full_editions_prompt_is_advised_only_for_what_it_has(verb):
    message = ""
    try:
        parse_input(f"ETCDCTL_API=3 etcdctl {verb} a")
    except UserError as error:
        message = str(error)
    assert "Only the full edition" not in message  # real tiny members have more than this prompt
    if reason_for_real_machine([*verb.split(), "a"]):
        assert "full edition" not in message


@pytest.mark.parametrize("command", ["set x 1", "put x 1", "get x"])
@pytest.mark.parametrize("name", ["S1", "S2"])
def test_inside_skips_no_number_for_a_request_before_the_first_election(command, name):
    (line,) = parse_input(command).lines
    controller = TinyController(open_run(layers=True) if line.api == 2 else open_run(v3=True))
    controller.show(INSIDE)
    controller.run.etcdctl(name, line)
    while controller.run.moment.requests[0].expects_response:
        controller.next()
        assert_has_no_gap(controller.view().beat.board)
    assert "respond" in controller.view().beat.board.verbs


def test_v2_commands_are_read_by_the_same_shell():
    watcher = Watcher(None, size=1)

    async def scenario(user):
        await user.type("$")
        await user.paste(
            "$ ETCDCTL_API=2 etcdctl mkdir /pot  # first\n$ set /pot/tea 1; rm /pot/tea"
        )
        await user.type("enter")

    use(TinyApplication(watcher.run, watcher, animates=False), scenario, SMALL)
    sent = [(request.verb, request.key, request.value) for request in watcher.run.moment.requests]
    assert sent == [("put", "pot", None), ("put", "pot/tea", "1"), ("delete", "pot/tea", None)]


def start(picture=DATA):
    controller = TinyController(open_run(v3=True, size=1))
    controller.show(picture)
    return controller


def send(controller, text):
    return str(send_input(controller, "S1", parse_input(text), controller.perform))


@pytest.mark.parametrize("picture", [RAFT, DATA, INSIDE])
def test_each_command_waits_for_the_previous_one_and_a_failure_stops_the_rest(picture):
    controller = start(picture)
    note = send(controller, "watch tea; put tea 1; get tea; compact 9; del tea")
    assert "Command 4 of 5" in note
    _, _, read, _ = controller.run.moment.requests
    assert read.response.value == "1"


@pytest.mark.parametrize(
    ("text", "caption", "card"),
    [
        ("get tea --count-only", "finds 1 key.", "1 key at revision 3"),
        ("get tea --keys-only", "finds 1 key (tea).", "1 key at revision 3"),
        ("get t --prefix --limit=1 --count-only", "finds 2 keys.", "2 keys at revision 3"),
        ("get t --prefix --limit=1 --keys-only", "finds 1 key (tea).", "1 of 2 keys at revision 3"),
        ("get t --prefix", "(tea=green and toast=rye).", "2 keys at revision 3"),
        ("get t --prefix --rev=2", "tea=green, last changed at revision 2.", "1 key at revision 2"),
        ("del t --prefix", "removes 2 keys.", "OK, revision 4"),
    ],
)
def test_a_result_has_what_was_asked_for(text, caption, card):
    controller = start()
    send(controller, f"put tea green; put toast rye; {text}")
    assert controller.view().beat.caption.endswith(caption)
    request = controller.run.moment.requests[-1]
    assert outcome_label(request.message, request.response.v3, request.options) == card


def test_timetolive_reports_the_time_and_the_keys_also_in_a_saved_run(tmp_path):
    controller = start()
    send(controller, "lease grant 60")
    (lease,) = controller.run.moment.states["S1"].keyspace.leases
    send(controller, f"put tea 1 --lease={lease:x}; put cup 2; lease timetolive --keys {lease:x}")
    caption = controller.view().beat.caption
    assert "60 s left" in caption
    assert "1 key (tea)" in caption
    write_run(controller.run, tmp_path / "a.run")
    saved = read_run(tmp_path / "a.run")
    reopened = open_run(**saved.settings)
    assert saved.play(reopened) == ""
    assert caption in [beat.caption for beat in reopened.beats()]


def test_pasted_lines_run_after_enter_and_a_refused_block_stays_in_the_field():
    app = TinyApplication(open_run(v3=True, size=1), animates=False)
    app.controller.show(DATA)

    async def scenario(user):
        await user.type("$")
        await user.paste("put a 1\rdefrag\r")
        await user.type("enter")
        assert "put a 1⏎defrag" in user.screen
        assert not app.controller.run.moment.requests
        await user.type("escape", "$")
        await user.paste(f"put a 1\r\nput b 2 --endpoints=db:2379\r\n{TRANSACTION}")
        await user.type("enter", "enter")
        assert "Ignored --endpoints" in user.screen
        assert set(app.controller.run.moment.states["S1"].keyspace.current) == {"a", "b", "tea"}

    use(app, scenario, SMALL)


def test_a_paste_opens_the_prompt_and_a_refused_line_can_be_corrected():
    watcher = Watcher(None, size=1)

    async def scenario(user):
        # As in a terminal, where a field is therefore mounted as soon as it opens.
        asyncio.get_running_loop().set_task_factory(asyncio.eager_task_factory)
        await user.paste("$ etcdctl mk /tea 1\r")
        await user.type("enter")
        assert "$ etcdctl" in user.screen.splitlines()[-1]
        await user.type("/")
        assert "type etcdctl commands" in user.screen
        await user.type("escape", "$", "brew", "enter", "ctrl+u", "set /tea 2", "enter")
        await user.type("$", "set /tea 3 4", "enter", "backspace", "enter")
        await user.type("$", "up", "up", "up", "down", "up", "enter")

    use(TinyApplication(watcher.run, watcher, animates=False), scenario, SMALL)
    assert [request.value for request in watcher.run.moment.requests] == ["1", "2", "3", "2"]


@pytest.mark.parametrize(
    ("mode", "line", "keys"),
    [
        ("layers", "watch --forever /tea", ["ctrl+c"]),
        ("layers", "watch --forever /tea", ["/", "enter"]),
        ("v3", "watch tea", ["ctrl+c"]),
    ],
)
def test_a_watch_can_be_ended(mode, line, keys):
    app = TinyApplication(open_run(size=1, **{mode: True}), animates=False)

    async def scenario(user):
        await user.type("$", line, "enter")
        assert "Ctrl+C end watch" in user.screen
        await user.type(*keys)
        assert app.controller.run.moment.responses[0].text == "canceled"
        assert "Ctrl+C end" not in user.screen

    use(app, scenario, SMALL)


@pytest.mark.parametrize("prefers_v2", [False, True])
@pytest.mark.parametrize("text", ["member add m4", "member update S2", "backup b", "restore b"])
def test_an_error_ends_with_an_example_that_works(text, prefers_v2):
    with pytest.raises(UserError) as error:
        parse_input(text, prefers_v2=prefers_v2)
    example = str(error.value).rpartition(": ")[2]
    assert example.startswith(text.rpartition(" ")[0])
    assert parse_input(example, prefers_v2=prefers_v2).lines


def test_a_flag_of_v3_is_not_taken_for_a_url_of_v2():
    (line,) = parse_input("member update S2 --peer-urls=http://m2:2380", prefers_v2=True).lines
    assert line.api == 3


def test_a_wide_table_is_never_wrapped_and_its_dialog_gives_way_to_the_prompt():
    app = TinyApplication(open_run(v3=True), animates=False)

    async def scenario(user):
        await user.type("$", "put a 1", "enter", "$", "member add m4 http://m4:2380", "enter")
        await user.type("$", "member list -w table", "enter")
        assert "IS LEARNER" in user.screen
        await user.type("escape", "left", "right")
        assert "+--" not in user.screen
        assert "Ctrl+O" in user.screen
        await user.type("ctrl+o")
        assert "IS LEARNER" in user.screen
        await user.type("$", "put b 2", "enter", "ctrl+o")
        await user.paste("put c 3")
        await user.type("enter")

    use(app, scenario, SMALL)
    assert set(app.controller.run.moment.states["S1"].keyspace.current) >= {"a", "b"}
    assert app.controller.run.moment.requests[-1].label == "put c=3"


def test_a_narrow_client_breaks_no_word_and_an_empty_value_has_a_label():
    app = TinyApplication(open_run(layers=True, size=4), animates=False)

    async def scenario(user):
        await user.type("$", "set /a ''", "enter", "$", "get /a", "enter")
        assert re.search('◀─* ?"" ?─*●', user.screen)
        await user.type("$", "lock db", "enter", "$", "lock db", "enter", "$", "get /a", "enter")
        assert "watchi…" in user.screen

    use(app, scenario, SMALL)
