"""`learnetcd export`: write a figure, screencast or log of a recorded run.

    learnetcd export run.recording --format svg --from 1 --to 40 -o election.svg

`learnetcd/views/figures/exports.py` produces the static figures and the logs. The screencast
(`cast`) requires the TUI, and `html` and `animation` show the stage.
"""

import argparse
import re
import sys
from pathlib import Path

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.plaintext_secrets import NEEDS_SHOW_SECRETS
from learnetcd.stepping.simulator.recording import HEADER
from learnetcd.util.platforms import shell_command
from learnetcd.util.private_files import make_private
from learnetcd.util.text import read_text
from learnetcd.views.figures.exports import FORMATS, ExportRequest, export, export_step_range
from learnetcd.views.figures.previews import animation
from learnetcd.views.widgets.stage_page import build_page_script, render_page

CAST = "cast"
HTML = "html"
ANIMATION = "animation"
STAGES = (HTML, ANIMATION)
"""The formats that show the stage."""

BINARY_SUFFIXES = (".png", ".pdf", ".jpg", ".jpeg", ".gif", ".webp", ".eps", ".mp4", ".pptx")
"""The file types that users may expect, although every export is text."""

LECTURE_LINE = re.compile(r"^\s*(card|ask|scene|quiz) *:", re.IGNORECASE | re.MULTILINE)


def run(args: argparse.Namespace) -> int:
    """Export the run, and print the result or write it to a file."""
    request = ExportRequest(args.form, args.picture, args.first, args.last, args.of, args.axis)
    if request.form not in (*FORMATS, CAST, *STAGES):
        raise unknown_name_error("format", request.form, (*FORMATS, CAST, *STAGES))
    if args.output is not None and Path(args.output).exists():
        raise UserError(f"{args.output} already exists. Choose another name, or remove it first.")
    session = load_recording(args.recording)
    if session.has_real_values and not args.show_secrets:
        raise UserError(NEEDS_SHOW_SECRETS)
    if session.missing:
        print(session.missing, file=sys.stderr)
    content = render_export(session, request, light=args.light)
    if args.output is None:
        show(content, request.form)
        return 0
    if session.has_real_values:
        make_private(Path(args.output))
    Path(args.output).write_text(content, encoding="utf-8")
    print(f"wrote {args.output} ({request.form})")
    if Path(args.output).suffix.lower() in BINARY_SUFFIXES:
        print(suffix_warning(Path(args.output), request.form), file=sys.stderr)
    return 0


def load_recording(source: str) -> Session:
    """Open a recording. If the source seems to be a lecture, say how to export that."""
    path = Path(source)
    command = f"`learnetcd class {shell_command(source)} --slides FOLDER`"
    try:
        return Session.load(source)
    except FileNotFoundError:
        if path.suffix:
            raise
        message = f"There is no recording {source}. To write a lecture as slides, run {command}."
        raise UserError(message) from None
    except UserError:
        if not _is_lecture_file(path):
            raise
        message = f"{source} is a lecture, not a recording. To write it as slides, run {command}."
        raise UserError(message) from None


def _is_lecture_file(path: Path) -> bool:
    try:
        text = read_text(path, "lecture")
    except OSError, UserError:  # a share code, for example
        return False
    return not text.startswith(HEADER) and LECTURE_LINE.search(text) is not None


def suffix_warning(path: Path, output_format: str) -> str:
    """Say that a file is not what its name suggests, and how to get a PNG or a PDF."""
    is_svg = output_format in ("svg", ANIMATION)
    content = "an SVG image" if is_svg else f"the format {output_format}"
    target = "pdf" if path.suffix.lower() == ".pdf" else "png"
    svg = path.with_suffix(".svg")
    converted = path.with_suffix(f".{target}")
    convert = shell_command("rsvg-convert", "-f", target, "--zoom", "2", "-o", converted, svg)
    return (
        f"Warning: despite its name, {path} contains {content}. For a {target.upper()}, export "
        f"an SVG to {svg}, and then run `{convert}`."
    )


def show(content: str, output_format: str) -> None:
    """Print an export; machine-readable formats use UTF-8 regardless of the terminal."""
    if output_format == "text":
        print(content, end="")
    else:
        sys.stdout.flush()
        sys.stdout.buffer.write(content.encode("utf-8"))


def render_export(session: Session, request: ExportRequest, *, light: bool = False) -> str:
    """The content of the export."""
    if request.form in STAGES:
        if request.picture:
            raise UserError(
                f"The format {request.form} always shows the animated picture: leave out --picture."
            )
        export_step_range(session, request)  # rejects steps that the run does not have
        if request.form == ANIMATION:
            return animation(session, request.first, request.last, light=light)
        script = build_page_script(session, request.first, request.last)
        if notice := script.get("notice"):
            print(f"{notice} To export the rest, use --from.", file=sys.stderr)
        return render_page(script, light=light)
    if request.form != CAST:
        return export(session, request)
    from learnetcd_tui.screencast import record_screencast  # importing the TUI takes 0.2 seconds

    if request.picture:
        raise UserError("--picture does not apply to a cast, which is a recording of the TUI.")
    return record_screencast(session, *export_step_range(session, request), light=light)
