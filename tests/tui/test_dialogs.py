"""The dialogs, in front of an application that only records what they ask of it."""

from argparse import Namespace

import pytest
from terminal_user import screen_after, use

from learnetcd.errors import UserError
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.library import scene_text
from learnetcd.view_model.target import Target
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.keys import HIDDEN, KEYS
from learnetcd.views.controller.menu.item import ListRow, MenuItem
from learnetcd.views.pages.catalog import SECTIONS
from learnetcd.views.pages.menu import Menu
from learnetcd.views.pages.places import AMBIGUOUS_NAMES, PICTURES, view_places
from learnetcd_tui.dialogs.dialogs import Dialogs
from learnetcd_tui.dialogs.help import ESSENTIAL_KEYS, show_help
from learnetcd_tui.dialogs.list_dialog import ListDialog
from learnetcd_tui.guide import Lesson, SearchResult
from learnetcd_tui.options import resolve_source
from learnetcd_tui.terminal_app import TerminalApp

SMALL = (80, 24)


class RecordingHost:
    def __init__(self, app, controller):
        self.app = app
        self.controller = controller
        self.calls = []

    def __getattr__(self, name):
        def record(*arguments, **options):
            assert len(self.app.screen_stack) == 1, "the dialog is still open"
            if name != "redraw":
                self.calls.append((name, *arguments, *options.values()))
            if name == "perform":
                self.controller.do(*arguments)

        return record


class DialogApp(TerminalApp):
    BINDINGS = (
        ("slash", "open('menu')"),
        ("s", "open('start')"),
        ("g", "open('glossary')"),
        ("J", "open('table')"),
        ("x", "open('choose', 'exports')"),
        ("B", "open('choose', 'branches')"),
        ("S", "open('choose', 'scenes')"),
        ("f1", "help"),
    )

    def __init__(self, *commands, lessons=(), search=lambda query: ()):
        super().__init__()
        session = Session.open()
        for command in commands:
            session.act(command)
        self.controller = Controller(session)
        self.host = RecordingHost(self, self.controller)
        self.dialogs = Dialogs(self, self.controller, self.host, lambda: lessons, search)

    def action_open(self, method, *arguments):
        getattr(self.dialogs, method)(*arguments)

    def action_help(self):
        show_help(self)


@pytest.fixture(autouse=True)
def in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def test_keys_that_are_typed_ahead_reach_the_dialog_that_the_earlier_ones_opened():
    app = DialogApp("elect S1")

    async def scenario(user):
        await user.type(
            *("/kill the leader", "enter"),
            *("/skew", "tab", "ctrl+w", "700", "enter"),
            *("s", "end", "up", "enter", "5", "enter"),
            *("s", "tour", "enter"),
            *("/kill the moon", "enter", "escape"),
        )

    use(app, scenario, SMALL)
    assert app.host.calls == [
        ("run_command", "crash S1"),
        ("run_command", "skew S1 700"),
        ("perform", "new_cluster", "5 members"),
        ("open_new_cluster", True),
    ]


# --- the menu's ranking ---------------------------------------------------------------------------


@pytest.fixture(scope="module")
def menu():
    session = Session(new_cluster())
    session.act("elect S1")
    session.act("settle")
    return Menu(Controller(session))


@pytest.mark.parametrize(
    ("typed", "kind", "name"),
    [
        ("wal", "tab", "disk"),
        ("fsync", "tab", "disk"),
        ("data", "tab", "store"),
        ("network", "tab", "messages"),
        ("logs", "picture", "logs"),
        ("overwrite", "scene", "fig8"),
        ("figure 8", "scene", "fig8"),
        ("share", "export", "share.code"),
        ("etcd-3.5", "profile", "etcd-3.5"),
        ("what is a learner", "glossary", "learner"),
        ("What are terms?", "glossary", "term"),
        ("what does matchIndex mean", "glossary", "match index"),
        ("define write-ahead log", "glossary", "WAL"),
    ],
)
def test_a_noun_finds_the_place_that_shows_it(menu, typed, kind, name):
    first = menu.find(typed)[0]
    assert (first.kind, first.name) == (kind, name)


def test_a_question_in_the_menu_opens_the_definition():
    async def scenario(user):
        await user.type("/what is a learner", "enter")
        assert "without affecting availability" in " ".join(user.screen.replace("│", " ").split())

    app = DialogApp()
    use(app, scenario, SMALL)
    assert app.host.calls == []


def test_each_tab_and_picture_is_found_by_its_name(menu):
    views = view_places(menu.controller)
    tabs = {view.name for view in views if view.kind == "tab"}
    assert tabs == SECTIONS.keys() - {"more", "record", "tasks", "proxy"}
    for view in views:
        assert view in menu.find(f"show {view.name}")
        if view.kind == "picture" and view.name in PICTURES:  # a tab may have the same name
            assert menu.find(view.text)[0] == view
            continue
        assert menu.find(view.name)[0] == view or view.name in AMBIGUOUS_NAMES


@pytest.mark.parametrize(
    ("typed", "command"),
    [
        ("corrupt the wal", "disk S1 flipped"),
        ("pause", "pause S1"),
        ("quota", "quota 100000"),
        ("quota 5000", "quota 5000"),
        ("put y=2", "v3 put S1 y=2"),
        ("settle", "settle"),
        ("recover", ""),  # no member is down, and a scene is not what the user asked for
        ("kill the moon", ""),
    ],
)
def test_a_verb_or_a_command_finds_the_action(menu, typed, command):
    first = menu.find(typed)[0]
    assert (type(first), first.command) == (MenuItem, command)


# --- lists ----------------------------------------------------------------------------------------


def test_the_menu_opens_tabs_and_scenes_and_presses_a_key_for_another_member():
    app = DialogApp("elect S1")

    async def scenario(user):
        await user.type("/wal", "enter", "/fig8", "enter", "/write S3", "enter", "/lie")
        assert "S1's disk" in user.screen  # the details of the highlighted item
        await user.click("disk of the follower S2")

    use(app, scenario, SMALL)
    assert app.host.calls == [
        ("open_tab", "disk"),
        ("open_scene", "fig8"),
        ("select", Target("member", member=3)),
        ("press", "P"),
        ("run_command", "disk S2 lying"),
    ]


def test_a_list_shows_foreign_text_as_text_and_takes_a_whole_paste():
    rows = [
        ListRow(f"[b]{number}\x1b", "", "[/]text", f"[i]group {number // 20}")
        for number in range(40)
    ]
    results = []

    async def scenario(user):
        user.app.push_screen(ListDialog("[red]Title", rows), results.append)
        await user.type("up")
        for text in ("[red]Title", "[i]group 0", r"[b]0\x1b   [/]text"):
            assert text in user.screen
        await user.type("pagedown", "pagedown", "pagedown", "enter")
        user.app.push_screen(ListDialog("", rows, allows_free_text=True), results.append)
        await user.paste("two\r\nlines\x1b")
        await user.type("home", ">", "enter")
        user.app.push_screen(ListDialog("", rows), results.append)
        await user.type("zz", "down", "enter")
        assert "No matches." in user.screen
        await user.click("Esc close")

    use(TerminalApp(), scenario, SMALL)
    assert results == ["[b]24\x1b", ">two lines\x1b", None]


def test_an_export_and_a_branch_are_previewed_before_enter_acts(tmp_path):
    app = DialogApp("elect S1", "run 1000 ms", "crash S2")
    app.controller.do("back")
    app.controller.do("more", "crash S3")

    async def scenario(user):
        await user.type("x", "now.txt", "enter")
        assert "S1" in user.screen
        assert list(tmp_path.iterdir()) == []
        await user.type("enter", "B", "enter")
        assert "S3 crashes" in user.screen
        await user.type("enter", "B", "end", "enter")

    use(app, scenario, SMALL)
    assert app.host.calls == [("perform", "export", "now.txt"), ("perform", "branch", "main")]
    assert len(list(tmp_path.iterdir())) == 1
    assert app.controller.notice.startswith("You are on main.")


def test_the_course_is_searched_for_sections_terms_and_scenes():
    lesson = Lesson("1", "Keys", "Put a key.", open=None)
    results = {
        "qs": SearchResult("1 Section", "text", lesson=lesson),
        "qt": SearchResult("glossary: term", "A logical clock.", term="term"),
        "qc": SearchResult("a-scene", "text"),
    }
    queries = []

    def search(query):
        queries.append(query)
        return [results[query]] if query in results else []

    async def scenario(user):
        await user.type("s", "down", "escape")
        assert queries == []  # so the index is not built
        await user.type("sqs", "enter", "sqc", "enter", "sles", "enter", "enter", "sqt", "enter")
        assert "A logical clock." in user.screen
        assert "Scenes and lessons" not in user.screen
        await user.type("escape", "Ssplit", "enter")

    app = DialogApp(lessons=[lesson], search=search)
    use(app, scenario, SMALL)
    assert app.host.calls == [
        ("open_lesson", lesson),
        ("open_scene", "a-scene"),
        ("open_lesson", lesson),
        ("perform", "scene", "split"),
    ]


def test_the_glossary_leads_to_an_example_in_the_run():
    app = DialogApp("elect S1", "put S1 x=1", "settle")
    screen_after(app, "gWAL", "enter", "gbbolt", "enter", size=SMALL)
    assert app.host.calls == [("select", Target("member", member=3)), ("open_tab", "disk")]


# --- the table of logs, and the help --------------------------------------------------------------


def test_an_impossible_table_stays_open_with_its_reason_until_it_is_corrected():
    app = DialogApp()

    async def scenario(user):
        await user.type("J2", "tab", "1", "enter", "1", "enter", "enter")
        for text in ("[ 2 ] [ 1 ]", "✗     ✗", "These logs cannot happen."):
            assert text in user.screen
        await user.paste("S1:\t1\t2\rS2:\t1\r")
        await user.type("enter")
        assert len(app.controller.session.view().members) == 2
        await user.type("J")
        assert "S2:" in user.screen
        await user.type("1/1/1", "enter")

    use(app, scenario, SMALL)
    assert [text for _, _, text in app.host.calls] == ["2 1\n1", "S1:\t1\t2\nS2:\t1", "1/1/1"]


def test_the_help_fits_on_the_smallest_screen():
    async def scenario(user):
        await user.type("f1")
        for text in ("→ ←", "quit", "●╌╌▷", "to be overwritten"):
            assert text in user.screen
        await user.type("q")
        show_help(user.app, keys=[("a", "own key")], extra=[("b", "extra key")])
        await user.wait()
        assert user.screen.index("extra key") < user.screen.index("own key")

    use(DialogApp(), scenario, SMALL)


def test_the_menu_lists_each_key_that_the_help_does_not():
    controller = Controller(Session.open("cut-leader"))
    controller.do("time_out")
    controller.select_packet()
    known = {item.command for item in Menu(controller).items}
    known |= {label for labels, _ in ESSENTIAL_KEYS for label in labels.split()}
    missing = {key.label for key in KEYS if key.group != HIDDEN} - known
    other_spellings = {*"1234567", "arrows", "Ctrl-P", "Esc", "shift+tab"}
    listed_as_commands = {"f", "p", "<", ">"}
    only_for_real_members = {"v", "i"}
    assert missing == other_spellings | listed_as_commands | only_for_real_members


# --- what `learnetcd tui X` opens -----------------------------------------------------------------


def test_a_bare_argument_is_a_scene_or_a_recording(tmp_path):
    session = Session.open()
    for name in ("run.recording", "run.txt", "run"):
        session.save(name)
    (tmp_path / "mine.txt").write_text(scene_text("fig8"))
    (tmp_path / "data").mkdir()
    recordings = ["run.recording", "run.txt", "run", "data", "gone.wal", session.share_code()]
    for source in [*recordings, "fig8", "mistyped", "mine.txt", "gone.txt"]:
        args = Namespace(source=source, scene=None, recording=None, attach=None)
        resolve_source(args)
        expected = (source, None) if source in recordings else (None, source)
        assert (args.recording, args.scene) == expected
    with pytest.raises(UserError, match="only one"):
        resolve_source(Namespace(source="run", scene="fig8", recording=None, attach=None))
