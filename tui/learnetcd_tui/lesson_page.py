"""The open page of a lesson, and the verdict on the reader's last action."""

import asyncio
from contextlib import suppress
from textwrap import dedent

from markdown_it import MarkdownIt
from markdown_it.token import Token
from textual.app import ComposeResult
from textual.containers import HorizontalGroup, Vertical, VerticalScroll
from textual.content import Content
from textual.widgets import Markdown, Static
from textual.widgets.markdown import MarkdownFence

from learnetcd.util.tables import INDENT, format_columns
from learnetcd.util.text import printable, printable_lines
from learnetcd_tui.canvas import code_lines
from learnetcd_tui.drawing import turn_page
from learnetcd_tui.guide import OPTION, Guide, GuidePage

MAX_LAYOUT_S = 3


class LessonPage(Vertical):
    """The text scrolls, and the verdict stays in sight below it."""

    DEFAULT_CSS = """
    LessonPage {
        & > HorizontalGroup { background: $panel; padding: 0 1; }
        & #page-title { width: 1fr; text-style: bold; }
        & #page-number { width: auto; padding-left: 2; }
        & VerticalScroll { scrollbar-size-vertical: 1; scrollbar-gutter: stable; padding-left: 1; }
        & #verdict { height: auto; max-height: 75%; border-top: solid $accent; }
        & #verdict { scrollbar-gutter: auto; color: $accent; }
        & Markdown { padding: 0; }
        & Markdown > MarkdownBlock { margin: 0 0 1 0; }
        & Markdown > MarkdownBlock:last-child { margin: 0; }
        & .code_inline { color: $primary !important; background: transparent !important; }
        & CodeBlock { background: $surface; color: $foreground; }
        & CodeBlock > Label { width: 100%; padding: 0; }
    }
    """

    def __init__(self, guide: Guide) -> None:
        super().__init__()
        self._guide = guide
        self._verdict_text = ""
        self._page: GuidePage | None = None
        self._title = Static(id="page-title", markup=False)
        self._number = Static(id="page-number")
        self._markdown = PageMarkdown(parser_factory=build_parser, open_links=False)
        self._verdict = Static(markup=False)
        self._text_scroll = VerticalScroll(self._markdown, can_focus=False)
        self._verdict_scroll = VerticalScroll(self._verdict, id="verdict", can_focus=False)
        self._verdict_scroll.display = False

    def compose(self) -> ComposeResult:
        """The title, the text, and the verdict."""
        yield HorizontalGroup(self._title, self._number)
        yield self._text_scroll
        yield self._verdict_scroll

    def on_mount(self) -> None:
        """Show the first page."""
        self.call_later(lambda: self.show(self._guide, self._verdict_text))

    def show(self, guide: Guide, verdict: str) -> None:
        """Show a guide's open page, and a verdict below it."""
        self._guide = guide
        self._verdict_text = verdict
        if not self.is_mounted:
            return
        verdict = printable_lines(verdict)
        if verdict != self._verdict.content:
            self._verdict.update(verdict)
            self._verdict_scroll.display = bool(verdict)
            self._verdict_scroll.scroll_home(animate=False, immediate=True)
        if guide.page is not self._page:
            self._page = guide.page
            # In the application's queue, so that the next key waits for the page's height.
            self.app.call_later(self._load, guide.page, guide.position + 1, len(guide.pages))

    async def _load(self, page: GuidePage, number: int, count: int) -> None:
        if not self.is_attached:
            return
        self._title.update(printable(page.title))
        self._number.update(f"{number} of {count}")
        await self._markdown.update(to_markdown(page))
        self._text_scroll.scroll_home(animate=False, immediate=True)
        with suppress(TimeoutError):  # an application that is exiting refreshes no more
            await asyncio.wait_for(self.screen.wait_for_refresh(), MAX_LAYOUT_S)

    def page_down(self) -> bool:
        """Scroll by a screenful. Return False if the end was already visible."""
        return turn_page(self._verdict_scroll, +1) or turn_page(self._text_scroll, +1)

    def page_up(self) -> bool:
        """Scroll back by a screenful. Return False if the start was already visible."""
        return turn_page(self._text_scroll, -1) or turn_page(self._verdict_scroll, -1)


class CodeBlock(MarkdownFence):
    """Code or a table that wraps, where Textual's block would hide the ends of its lines."""

    @classmethod
    def highlight(cls, code: str, language: str, ansi: bool = False, dark: bool = False) -> Content:
        """Color Python. In anything else, only the shell's prompts stand out."""
        if language == "python":
            return super().highlight(code, language, ansi, dark)
        return Content(code).highlight_regex(r"(?m)^\w*\$ ", style="bold $accent")

    def __init__(self, markdown: Markdown, token: Token, code: str) -> None:
        self._source = code
        self._is_table = token.info == "table"
        super().__init__(markdown, token, self._wrap(markdown.size.width))

    def on_resize(self) -> None:
        """Wrap for the new width."""
        if self.code != (code := self._wrap(self.size.width)):
            self.code = code
            self.set_content(self.highlight(code, self.lexer))

    def _wrap(self, width: int) -> str:
        text = self._source
        if self._is_table:
            text = dedent(format_columns(text, width + len(INDENT)))
        return "\n".join(line for row in text.split("\n") for line in code_lines(row, width))


class PageMarkdown(Markdown):
    """Markdown with our code blocks."""

    BLOCKS = Markdown.BLOCKS | {"fence": CodeBlock, "code_block": CodeBlock}


def build_parser() -> MarkdownIt:
    """A parser that leaves `<key>` and bare addresses as they are."""
    return MarkdownIt("commonmark", {"html": False})


def to_markdown(page: GuidePage) -> str:
    """The page's text, in which each answer option is an item of a list."""
    return OPTION.sub(r"- **\1** ", printable_lines(page.text.expandtabs()))
