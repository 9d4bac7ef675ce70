"""Opens each dialog, and acts on its result."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Any

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.disks.disk_faults import DISK_FAULTS
from learnetcd.stepping.simulator.language.library import INCIDENTS
from learnetcd.stepping.simulator.log_tables.table import parse_table
from learnetcd.stepping.stage.pictures.log_table import table_grid
from learnetcd.view_model.target import Target
from learnetcd.views.controller.acts import file_export, membership
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.glossary import GLOSSARY
from learnetcd.views.controller.lists import LISTS
from learnetcd.views.controller.menu.cluster import QUOTA_ITEM
from learnetcd.views.controller.menu.item import ListRow, MenuItem, Place
from learnetcd.views.pages.branches import compare_branches
from learnetcd.views.pages.menu import Menu
from learnetcd.views.pages.places import TINY_EDITION
from learnetcd_tui.canvas import tabular
from learnetcd_tui.dialogs import course
from learnetcd_tui.dialogs.comparison import comparison_text
from learnetcd_tui.dialogs.dialog import Dialog
from learnetcd_tui.dialogs.glossary import find_examples, glossary_rows
from learnetcd_tui.dialogs.list_dialog import ListDialog
from learnetcd_tui.dialogs.menu import MenuDialog
from learnetcd_tui.dialogs.table import TableDialog
from learnetcd_tui.dialogs.text_dialog import TextDialog, definition_dialog
from learnetcd_tui.guide import CourseSearch, Lesson
from learnetcd_tui.terminal_app import TerminalApp

if TYPE_CHECKING:
    from learnetcd_tui.app.commands import Commands


class Dialogs:
    """The dialogs of one application. Each has closed before `host` is asked to act."""

    def __init__(
        self,
        app: TerminalApp[Any],
        controller: Controller,
        host: Commands,
        lessons: Callable[[], Sequence[Lesson]],
        search: CourseSearch,
    ) -> None:
        self.app = app
        self.controller = controller
        self.host = host
        self.lessons = lessons
        self.search = search
        self._table: TableDialog | None = None

    def _ask[Result](self, dialog: Dialog[Result], then: Callable[[Result], None]) -> None:
        def on_close(result: Result | None) -> None:
            if result is not None:
                with self.app.working():
                    then(result)

        self.app.push_screen(dialog, on_close)

    def _notify(self, notice: str) -> None:
        self.controller.notice = notice
        self.host.redraw()

    # --- the menu -------------------------------------------------------------------------------

    def menu(self, filter_name: str = "") -> None:
        """Offer what is possible now, or the part of it that one of the menu's `FILTERS` names."""
        self.controller.pause()
        title = LISTS[filter_name].title if filter_name else "Actions"
        menu = Menu(self.controller, filter_name, extra=[TINY_EDITION])
        self._ask(MenuDialog(title, menu), self._perform_item)

    def _perform_item(self, item: MenuItem) -> None:
        if isinstance(item, Place):
            self._go_to(item)
        elif item.key is not None:
            if not item.concerns(self.controller.member):
                self.host.select(Target("member", member=item.member))
            self.host.press(item.key.name)
        elif item.command == membership.TWO_AT_ONCE:
            self.host.perform("change_members", item.command)
            if self.controller.session.view().scene == membership.SCENE:
                _, safe_branch = membership.branch_names(self.controller)
                self._compare_with(safe_branch)
        elif item is QUOTA_ITEM:
            self.host.open_scene(item.command)
        elif item.command in DISK_FAULTS:
            self.host.perform("fail_disk", item.command)
        else:
            self.host.run_command(item.command)

    def _go_to(self, place: Place) -> None:
        match place.kind:
            case "tab":
                self.host.open_tab(place.name)
            case "picture":
                self.host.show_picture(place.name)
            case "scene":
                self.host.open_scene(place.name)
            case "export":
                self._export(place.name)
            case "profile":
                self.host.perform("profile", place.name)
            case "glossary":
                self._define(place.name, GLOSSARY[place.name])
            case "edition":
                self.host.open_tiny_edition()

    def _define(self, term: str, meaning: str) -> None:
        self.app.push_screen(definition_dialog(term, meaning))

    # --- the controller's lists -----------------------------------------------------------------

    def choose(self, action: str) -> None:
        """Show one of `LISTS`. Branches and text exports are previewed before they take effect."""
        listed = LISTS[action]
        rows = listed.rows(self.controller)
        perform = partial(self.host.perform, listed.action)
        if action == "scenes":
            self._search_course(course.CourseDialog(listed.title, rows, self.search), perform)
            return
        previews = {"exports": self._export, "branches": self._compare_with}
        dialog = ListDialog(listed.title, rows, allows_free_text=listed.allows_free_text)
        self._ask(dialog, previews.get(action, perform))

    def _export(self, name: str) -> None:
        if not name.endswith(".txt"):
            self.host.perform("export", name)
            return
        try:
            step = self.controller.session.view().step
            text = file_export.render_export(self.controller, name, step)
        except UserError as error:
            self._notify(str(error))
            return
        preview = TextDialog(name, partial(tabular, text.rstrip()), "Enter write it to a file")
        self._ask(preview, lambda _: self.host.perform("export", name))

    def _compare_with(self, branch: str) -> None:
        session = self.controller.session
        current = session.view().branch
        if branch == current:
            self._notify(
                f"You are on {branch}. "
                "To start another branch, step back and take a different action."
            )
            return
        draw = partial(comparison_text, compare_branches(session.full(), current, branch))
        comparison = TextDialog("What was different?", draw, f"Enter switch to {branch}")
        self._ask(comparison, lambda _: self.host.perform("branch", branch))

    # --- scenes and lessons ---------------------------------------------------------------------

    def start(self) -> None:
        """Offer the first scenes, the lessons and the other ways to begin."""
        self._search_course(course.start_dialog(self.controller, self.search), self._start_with)

    def _start_with(self, name: str) -> None:
        if name == "lessons":
            self._choose_lesson()
        elif name in ("tour", "own cluster"):
            self.host.open_new_cluster(tour=name == "tour")
        elif name == "uses":
            self._ask(course.uses_dialog(self.controller), self.host.open_scene)
        elif name == "on call":
            self.host.open_scene(INCIDENTS[0])
        elif name == "other size":
            self.choose("sizes")
        elif name == "your logs":
            self.table()
        else:
            self.host.open_scene(name)

    def _choose_lesson(self) -> None:
        lessons = {f"{lesson.number} {lesson.title}": lesson for lesson in self.lessons()}
        rows = [ListRow(name, "", lesson.summary, lesson.part) for name, lesson in lessons.items()]
        dialog = course.CourseDialog("Lessons", rows, self.search)
        self._search_course(dialog, lambda name: self.host.open_lesson(lessons[name]))

    def _search_course(self, dialog: course.CourseDialog, open_row: Callable[[str], None]) -> None:
        def open_result(name: str) -> None:
            result = dialog.results.get(name)
            if result is None:
                open_row(name)
            elif result.lesson is not None:
                self.host.open_lesson(result.lesson)
            elif result.term:
                self._define(result.term, result.text)
            else:
                self.host.open_scene(name)

        self._ask(dialog, open_result)

    def glossary(self) -> None:
        """Define each term. Enter goes to an example of it in this run, if there is one."""
        examples = find_examples(self.controller.session)

        def show_example(term: str) -> None:
            if term not in examples:
                return
            tab, target, _ = examples[term]
            if target:
                self.host.select(target)
            self.host.open_tab(tab)

        self._ask(ListDialog("Glossary", glossary_rows(examples)), show_example)

    # --- a table of logs ------------------------------------------------------------------------

    def table(self, pasted: str = "") -> None:
        """Edit the table that was pasted, or else the last one."""
        draft = self._table.editor.text if self._table else ""
        self._edit_table(TableDialog(draft, pasted))

    def _edit_table(self, dialog: TableDialog) -> None:
        self._table = dialog
        self._ask(dialog, self._start_from_table)

    def _start_from_table(self, text: str) -> None:
        """Start the cluster, or return to the editor with the reason why it cannot exist."""
        self.host.perform("logs", text)
        problem = self.controller.notice
        self._notify("")
        if not self.controller.was_rejected:
            return
        grid = None
        with suppress(UserError):  # the problem may be that the table cannot be read
            grid = table_grid(parse_table(text))
        assert self._table is not None
        self._edit_table(TableDialog(self._table.editor.text, problem=problem, grid=grid))
