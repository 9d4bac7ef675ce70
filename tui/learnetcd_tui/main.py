"""`learnetcd tui`: open a session, display or narrate it, and restore the terminal.

The controller has two front ends: the TUI (`app`) for terminals, and plain text (`narrate`) for
pipes and screen readers. If there is no terminal, the TUI exits with a one-line explanation.
"""

from __future__ import annotations

import argparse
import contextlib
import locale
import os
import re
import signal
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from pkgutil import resolve_name
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from learnetcd.core.raft.config import PROFILES
from learnetcd.ctl import credentials
from learnetcd.data_files.paths import DataPaths, locate
from learnetcd.errors import UserError, unknown_name_error
from learnetcd.garbage_collection import import_at_startup
from learnetcd.progress import show_elapsed
from learnetcd.session.real.read_only import ReadableSession
from learnetcd.session.session import SCENE_API, Session
from learnetcd.simulator.setup import V2, V3
from learnetcd.text import normalize_newlines, printable
from learnetcd_tui.preferences import Preferences

if TYPE_CHECKING:
    from learnetcd.controller.controller import Controller
    from learnetcd_tui.app import Application
    from learnetcd_tui.guide import CourseSearch, Guide, Lesson

NO_TERMINAL = (
    "learnetcd tui needs a terminal. Use `learnetcd tui --narrate` to read keys from standard "
    "input and print text instead."
)

LARGE_RECORDING_BYTES = 2_000_000
"""The size at which a recording takes about a second to read."""


def run(args: argparse.Namespace) -> int:
    """Open the requested session, and return the exit code."""
    if not args.narrate and not has_screen():
        print(NO_TERMINAL, file=sys.stderr)
        return 2
    if args.recording and (paths := locate(args.recording)):
        return run_data_files(paths, args)
    session = open_session(args)
    try:
        if args.narrate:
            return run_narrated(session)
        return run_on_screen(
            session,
            light=args.light,
            lessons=partial(load_lessons, args.lessons),
            search=lambda query: resolve_name(args.search)(query),
            is_new=has_no_session_options(args),
            view=getattr(args, "view", None),
            animates=not getattr(args, "no_animation", False),
        )
    finally:
        session.close()


def run_data_files(paths: DataPaths, args: argparse.Namespace) -> int:
    """Step through a real data directory, WAL or snapshot."""
    from learnetcd.data_files.browser import Browser
    from learnetcd.data_files.contents import read_data_files
    from learnetcd.data_files.findings import Progress
    from learnetcd_tui.data_files_app import DataFilesApplication, narrate_data_files
    from learnetcd_tui.stage.data_files import DataFilesScreen

    reject_conflicting_options(args)
    for name in ("scene", "own", "members", "profile", "seed"):
        if getattr(args, name) is not None:
            raise UserError(f"{flag_for_attribute(name)} cannot be used with etcd's files.")
    progress = Progress()
    with show_elapsed(progress.describe):
        browser = Browser(read_data_files(paths, progress), shows_secrets=args.show_secrets)
    if args.step is not None and browser.pictures:
        browser.go_to(args.step)
    screen = DataFilesScreen(browser)
    if args.narrate:
        narrate_data_files(screen, sys.stdin)
        return 0
    application = DataFilesApplication(screen, light=args.light, ascii_only=is_ascii_only())
    return application.run() or (70 if application.return_code else 0)


def run_kubernetes(args: argparse.Namespace) -> int:
    """`learnetcd kubernetes`: start a control plane on stepped members, and show them."""
    from learnetcd.server.local.control_plane import find_programs
    from learnetcd.session.real.kubernetes import KubernetesSession
    from learnetcd_tui.recovery import EXIT_CODES

    find_programs()
    if not args.narrate and not has_screen():
        raise UserError("This command needs a terminal. For text only, add --narrate.")
    for number, code in EXIT_CODES.items():  # until the TUI handles them
        signal.signal(number, partial(exit_on_signal, code))
    print("Starting three members and Kubernetes, which takes about 15 s ...", file=sys.stderr)
    wall_ms = time.time_ns() // 1_000_000
    with contextlib.closing(KubernetesSession(args.stop_at or (), wall_ms=wall_ms)) as session:
        session.make_ready()
        if args.narrate:
            return run_narrated(session)
        return run_on_screen(
            session, light=args.light, view=args.view, animates=not args.no_animation
        )


def exit_on_signal(code: int, *_: object) -> None:
    """Exit through the usual cleanup."""
    raise SystemExit(code)


def has_screen() -> bool:
    """Whether there is a terminal, or a program that displays the TUI elsewhere.

    `textual-serve` displays it in a browser, and names its driver in an environment variable.
    """
    # The TUI draws on stderr, so that must be a terminal too.
    is_terminal = all(stream.isatty() for stream in (sys.stdin, sys.stdout, sys.stderr))
    can_draw = os.environ.get("TERM") not in ("dumb", "unknown")  # these cannot move the cursor
    return (is_terminal and can_draw) or "TEXTUAL_DRIVER" in os.environ


def load_lessons(name: str) -> Sequence[Lesson]:
    """Load the lessons by name; they depend on the TUI, so it can't import them directly."""
    offered: Sequence[Lesson] = resolve_name(name)()
    return offered


def has_no_session_options(args: argparse.Namespace) -> bool:
    """Whether the user typed just `learnetcd tui`, as a newcomer would."""
    return not (args.scene or args.recording or args.live or args.attach or args.own)


def open_session(args: argparse.Namespace) -> ReadableSession:
    """Open real members, a recording, a scene or a plain cluster."""
    reject_conflicting_options(args)
    if args.live:
        return open_live_session(args)
    if args.attach:
        return attach_to_servers(args.attach, credentials.env_vars_from_args(args))
    student_code = None
    if args.own:
        from learnetcd.student_code.trial import load_after_trial  # most runs have no such code

        student_code = load_after_trial(Path(args.own))
    own_at = parse_members(args.own_at)
    if args.recording is not None:
        announce_large_recording(args.recording)
        try:
            session = Session.load(args.recording, student_code, own_at, replay_all=args.narrate)
        except OSError as error:
            raise UserError(f"Cannot read {args.recording}: {error.strerror}.") from error
        if not args.narrate and (lookup := getattr(args, "exercise_picture", None)):
            use_exercise_picture(session, lookup)
        if args.step is not None:
            session.seek(args.step)
        return session
    given = {
        name: value
        for name in ("members", "profile", "seed")
        if (value := getattr(args, name, None)) is not None
    }
    is_plain_scene = args.scene and not (given or student_code or args.narrate)
    if is_plain_scene and starts_on_stage(getattr(args, "view", "inspect")):
        from learnetcd.stage import Stage

        return Stage.open(args.scene).session
    api = SCENE_API if args.scene else V3
    return Session.open(
        args.scene, student_code=student_code, student_members=own_at, api=api, **given
    )


def use_exercise_picture(session: Session, lookup: str) -> None:
    """Give an exercise's recording its picture. `lookup` is the import path of a function."""
    history = session.history
    if history.origin.title and not history.storyboard.picture:
        picture = resolve_name(lookup)(history.origin.title)
        history.storyboard = replace(history.storyboard, picture=picture)


def announce_large_recording(recording: str) -> None:
    """Report that a large recording is being read, because the TUI can't start until it is."""
    with contextlib.suppress(OSError):  # a share code isn't a file
        size = Path(recording).stat().st_size
        if size >= LARGE_RECORDING_BYTES:
            text = f"Reading {printable(recording)} ({size / 1e6:.0f} MB) ..."
            print(text, file=sys.stderr, flush=True)


def parse_members(text: str | None) -> list[int]:
    """Parse a list of members such as `S1,S3`."""
    matches = [re.fullmatch(r"[Ss]?([1-7])", word) for word in (text or "").split(",") if word]
    if not all(matches):
        raise UserError(f"--impl-members expects members such as S1 or S1,S3, not {text!r}.")
    return [int(match[1]) for match in matches if match]


def flag_for_attribute(destination: str) -> str:
    """Return the flag that sets an attribute of the parsed arguments."""
    return {"own": "--impl", "data": "--data-dir"}.get(destination, f"--{destination}")


def reject_conflicting_options(args: argparse.Namespace) -> None:
    """Reject conflicting options with a message that says what to do."""
    others = ["scene", "recording", "live", "members", "profile", "seed", "size", "data", "step"]
    others += ["own", "proxy"]
    if getattr(args, "stop_at", None) and not args.live:
        raise UserError("--stop-at is for real members: add --live.")
    if args.attach and (wrong := [name for name in others if getattr(args, name)]):
        raise UserError(
            f"{flag_for_attribute(wrong[0])} cannot be used with --attach, because those "
            "servers are already "
            "running."
        )
    if args.live:
        names = ("recording", "members", "own")
        wrong = [name for name in names if getattr(args, name)]
        if wrong:
            hint = "Use --size instead." if wrong == ["members"] else "Use one or the other."
            if wrong == ["own"]:
                hint = "Real members run only the reference implementation."
            raise UserError(f"{flag_for_attribute(wrong[0])} cannot be used with --live. {hint}")
    elif args.proxy or args.size is not None or args.data is not None:
        name = "proxy" if args.proxy else "size" if args.size is not None else "data"
        raise UserError(f"{flag_for_attribute(name)} requires --live.")
    if not args.attach and (wrong := [name for name in credentials.FLAGS if getattr(args, name)]):
        name = wrong[0].replace("_", "-")
        raise UserError(f"--{name} requires --attach.")
    if args.own_at and not args.own:
        raise UserError("--impl-members requires --impl FILE.")


def open_live_session(args: argparse.Namespace) -> Session:
    """Start real members in their data directory."""
    from learnetcd.session.real.filtered import FilteredSession
    from learnetcd.session.real.live import (
        LiveSession,  # the simulator needs neither sockets nor trio
    )
    from learnetcd.session.real.real_scene import real_scene

    wall_ms = time.time_ns() // 1_000_000
    scene = real_scene(args.scene) if args.scene else None
    profile = args.profile or (scene.setup.profile if scene else "etcd-3.3")
    if profile not in PROFILES:
        raise unknown_name_error("profile", profile, PROFILES)
    seed = wall_ms if args.seed is None else args.seed
    size = args.size if scene is None or args.size else len(scene.setup.members)
    stop_at = getattr(args, "stop_at", None)
    start: Callable[..., LiveSession] = (
        partial(FilteredSession, stop_at=stop_at) if stop_at else LiveSession
    )
    session = start(
        size,
        args.data,
        seed=seed,
        profile=profile,
        scene=scene,
        proxy=args.proxy,
        api=None if scene else V2 if args.proxy else V3,  # the proxy forwards only v2
        wall_ms=wall_ms,
    )
    try:
        session.make_ready()
    except BaseException:
        session.close()
        raise
    return session


def attach_to_servers(urls: list[str], overrides: dict[str, str]) -> ReadableSession:
    """Attach to running servers, with the given credentials or etcdctl's environment variables."""
    from learnetcd.net.credentials import credentials_from_environment
    from learnetcd.session.real.attached import AttachedSession  # the simulator needs no sockets

    for url in urls:
        if not is_server_url(url):
            raise UserError(f"--attach expects a URL such as http://127.0.0.1:2379, not {url!r}.")
    return AttachedSession(
        urls, credentials_from_environment(credentials.credential_env_vars(overrides, os.environ))
    )


def is_server_url(url: str) -> bool:
    """Whether this is a URL that a client can connect to."""
    try:
        parts = urlsplit(url)
        return parts.scheme in {"http", "https"} and bool(parts.hostname) and parts.port != 0
    except ValueError:
        return False


def create_controller(session: ReadableSession) -> Controller:
    """Create a controller that continues the score from earlier predictions."""
    from platformdirs import user_state_path

    from learnetcd.controller.controller import Controller
    from learnetcd_tui.saved_score import SavedScore

    return Controller(session, SavedScore(user_state_path("learnetcd") / "score.json"))


def run_narrated(session: ReadableSession) -> int:
    """Read commands from stdin and print the narration."""
    from learnetcd_tui.narrate import narrate

    try:
        narrate(
            create_controller(session),
            map(normalize_newlines, sys.stdin),
            lambda text: print(printable(text), flush=True),
        )
    except KeyboardInterrupt:
        return 130
    return 0


def run_on_screen(
    session: ReadableSession,
    *,
    light: bool,
    guide: Guide | None = None,
    lessons: Callable[[], Sequence[Lesson]] | None = None,
    is_new: bool = False,
    view: str | None = None,
    animates: bool = True,
    search: CourseSearch | None = None,
) -> int:
    """Run the TUI, and then print the name of the recovery file, if a run was saved to one.

    `view` is "stage" or "inspect", and defaults to the view that the user last switched to.
    """
    import_at_startup("learnetcd_tui.app")
    from learnetcd_tui.app import Application
    from learnetcd_tui.guide import no_lessons, no_search
    from learnetcd_tui.stage_commands import BACK_TO_STAGE

    controller, stage = create_controller(session), starts_on_stage(view)
    if not stage and view is None and not controller.notice:
        controller.notice = BACK_TO_STAGE
    application = Application(
        controller,
        light=light,
        ascii_only=is_ascii_only(),
        guide=guide,
        lessons=lessons or no_lessons,
        search=search or no_search,
        is_new=is_new,
        stage=stage,
        animates=animates and is_animation_enabled(),
        preferences=load_preferences(),
    )
    return run_application(application)


def load_preferences() -> Preferences:
    """Load the preferences saved by earlier runs."""
    from platformdirs import user_state_path

    return Preferences(user_state_path("learnetcd") / "tui.json")


def starts_on_stage(view: str | None) -> bool:
    """Whether to start on the stage: as requested, or else as the user last chose."""
    return view == "stage" if view else not load_preferences().get("inspect")


def is_animation_enabled() -> bool:
    """Textual's own variable turns the animation off, also for lessons and lectures."""
    return os.environ.get("TEXTUAL_ANIMATIONS", "").lower() != "none"


def run_application(application: Application) -> int:
    """Run until the user quits or a signal arrives, preserving any unsaved run."""
    from learnetcd_tui.recovery import drop_lost_output, install_signal_handlers, save_recovery_file

    first = application.controller.session
    install_signal_handlers(
        lambda: application.controller.session, application.schedule_exit, first.close
    )
    with drop_lost_output():
        code = application.run()
    if code is None:  # the browser was closed, or Textual reported a bug
        application.recovery_file = save_recovery_file(application.controller.session)
        code = 70 if application.return_code else 0
    with contextlib.suppress(OSError):  # the terminal may be gone
        if application.recovery_file is not None:
            print(f"The run was saved to {application.recovery_file}", file=sys.stderr)
    return code


def is_ascii_only() -> bool:
    """Whether the terminal is limited to ASCII."""
    if os.environ.get("LEARNETCD_ASCII"):
        return True
    # Not the preferred encoding: with LC_ALL=C, Python switches that to UTF-8 (PEP 540).
    return "utf" not in locale.getencoding().lower()
