"""A Sphinx extension that highlights transcripts. Pygments' `console` doesn't know `Ann$`."""

from typing import TYPE_CHECKING

from pygments.lexer import RegexLexer, bygroups  # type: ignore[import-untyped]
from pygments.token import Comment, Generic  # type: ignore[import-untyped]

from learnetcd.view_model.transcript_format import NAME

if TYPE_CHECKING:
    from sphinx.application import Sphinx


class TranscriptLexer(RegexLexer):  # type: ignore[misc]
    """Prompts and the names of terminals stand out, and typed text is bold."""

    tokens = {  # noqa: RUF012
        "root": [
            # A prompt (`$`, `Ann$` or `>`), then typed text, which a backslash may continue.
            (
                rf"((?:{NAME})?\$ |>(?: |$))((?:.* \\\n)*.*\n)",
                bygroups(Generic.Prompt, Generic.Strong),
            ),
            (r"# .*\n", Comment),
            # Output of another terminal, as in `Ann: DELETE`. `Error:` names no terminal.
            (r"((?!Error)[A-Z][a-z]+:)(?= |$)(.*\n)", bygroups(Generic.Prompt, Generic.Output)),
            (r".*\n", Generic.Output),
        ]
    }


def setup(app: Sphinx) -> dict[str, bool]:
    """Register the language `transcript`."""
    app.add_lexer("transcript", TranscriptLexer)
    return {"parallel_read_safe": True}
