"""`learnetcd serve`: read the settings, open the server log, and run until stopped.

    0        --help or --version, or the member was removed from its cluster
    1        a setting, the data directory or a port is unusable; a message explains why
    2        the command line has an unknown flag or an invalid value
    SIGTERM  the server shuts down gracefully and exits by that signal, like etcd (143 in a shell)

Errors go to the terminal until the server log is open. After that they go to the server log,
because the user may no longer be at the terminal.
"""

import os
import sys
from collections.abc import Sequence
from pathlib import Path

from learnetcd import __version__
from learnetcd.errors import UserError, unwrap_exception_group
from learnetcd.etcd.raft.overrides import NO_OVERRIDES, Overrides
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.assembly import Server
from learnetcd.etcd.server.bootstrap.discovery import ClusterFullError
from learnetcd.etcd.server.data_directory import should_run_as_proxy
from learnetcd.etcd.server.notify import notify_systemd_ready
from learnetcd.etcd.server.observe.recording import MemberStart, Recorder, Write
from learnetcd.etcd.server.observe.trace_stream import Formatters
from learnetcd.etcd.server.options.configuration import read_settings
from learnetcd.etcd.server.options.help import help_text
from learnetcd.etcd.server.options.setting_sources import FlagUsageError
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.server import serve_blocking
from learnetcd.etcd.server.shutdown import exit_with_signal
from learnetcd.etcd.server.transport.peers import MemberRemovedError
from learnetcd.util.resource_limits import exhaustion_message
from learnetcd.util.text import normalize_newlines, printable_lines, read_bytes

HELP = {"--help", "-help", "-h"}
VERSION = {"--version", "-version", "--version=true", "-version=true"}


def run(args: Sequence[str]) -> int:
    """Serve until a signal arrives, and return the exit code."""
    if HELP & {*args}:
        print(help_text(), end="")
        return 0
    if VERSION & {*args}:
        print(f"learnetcd {__version__}")
        return 0
    try:
        settings, warnings = read_settings(args, os.environ, read_file)
        overrides = load_overrides(settings)
        server_log.open_log(settings)
    except FlagUsageError as error:
        raise UserError(f"{error} `learnetcd serve --help` lists all flags.") from error
    except UserError as error:
        print(f"learnetcd serve: {printable_lines(str(error))}", file=sys.stderr)
        return 1
    return serve_until_stopped(settings, warnings, overrides)


def read_file(path: str) -> str:
    """Read a configuration file, in one of the encodings that YAML allows, as etcd does."""
    from yaml.reader import Reader, ReaderError  # lazy: most members start without such a file

    data = read_bytes(Path(path), "configuration file")
    try:
        return normalize_newlines(data.decode(str(Reader(data).encoding)))
    except ReaderError:
        expected = "Expected the configuration file, which is text that was saved as UTF-8."
        raise UserError(f"{path} is not valid UTF-8. {expected}") from None


def load_overrides(settings: Settings) -> Overrides:
    """Load the student's functions for this member, once a trial shows that they return."""
    if not settings.own:  # the file given with `--impl`
        return NO_OVERRIDES
    from learnetcd.student_code.adapters import build_overrides  # only students need it
    from learnetcd.student_code.trial import load_after_trial

    own = load_after_trial(Path(settings.own))
    return build_overrides(own.functions, own.invoke)


def on_start(server: Server) -> None:
    """Notify systemd that the server is accepting clients."""
    notify_systemd_ready()


def serve_until_stopped(
    settings: Settings, warnings: Sequence[str], overrides: Overrides = NO_OVERRIDES
) -> int:
    """Run the server. The server log must already be open."""
    server_log.info(f"learnetcd {__version__}", name=settings.name, data_dir=settings.data_dir)
    if overrides.names:
        server_log.info(f"using {settings.own} for: {', '.join(overrides.names)}")
    for warning in warnings:
        server_log.warn(warning)
    try:
        ended_by = serve_unwrapping_errors(settings, overrides)
    except MemberRemovedError as error:
        server_log.warn(str(error))
        return 0  # exit code 1 would make systemd restart it
    except UserError as error:
        server_log.error(str(error))
        return 1
    except Exception as error:
        if shortage := exhaustion_message(error):
            server_log.error(shortage)
            return 1
        if overrides.names:
            reason = str(error) or type(error).__name__
            server_log.error(f"stopped by an error in {settings.own}: {reason}")
            return 1
        # Either a bug, or data that contradicts the leader's, in which case etcd panics. The entry
        # point prints the error, but it also belongs in the server log.
        server_log.error(f"stopped by {type(error).__name__}: {error}")
        raise
    finally:
        server_log.close_log()
    exit_with_signal(ended_by)
    return 0


def serve_unwrapping_errors(settings: Settings, overrides: Overrides) -> int:
    """Serve, and return the number of the signal that stopped the server.

    If a task fails, raise its own exception instead of a group of exceptions.
    """
    try:
        return serve_member_or_proxy(settings, overrides)
    except ExceptionGroup as group:
        raise unwrap_exception_group(group) from group


def serve_member_or_proxy(settings: Settings, overrides: Overrides) -> int:
    """Run a member, or a proxy if one was requested or the cluster is full."""
    if should_run_as_proxy(settings):
        return serve_proxy(settings)
    try:
        if settings.record:
            return serve_and_record(settings)
        return serve_blocking(
            settings, started=on_start, formatters=trace_formatters(settings), overrides=overrides
        )
    except ClusterFullError as full:
        if settings.discovery_fallback == "exit":
            raise
        server_log.warn(f"{full} Running as a proxy instead (--discovery-fallback).")
        return serve_proxy(settings)


def serve_proxy(settings: Settings) -> int:
    """Run a v2 proxy."""
    from learnetcd.etcd.server.v2proxy import proxy  # a member does not need it

    return proxy.serve_blocking(settings)


def trace_formatters(settings: Settings) -> Formatters | None:
    """Return the text formatters for the trace stream, if it is enabled."""
    if not settings.trace_stream:
        return None
    # Importing the session and the simulator would add almost 50% to every server's startup time.
    from learnetcd.stepping.session.real.member_status import status_of
    from learnetcd.stepping.simulator.sentences import event_sentence

    return Formatters(event_sentence, status_of)


def serve_and_record(settings: Settings) -> int:
    """Run a member, and record its inputs."""
    from learnetcd.stepping.simulator.live_recorder import (
        LiveRecorder,  # loaded only for a recording
    )

    def make_recorder(start: MemberStart, write: Write) -> LiveRecorder:
        return LiveRecorder(
            start.member,
            start.stored,
            seed=start.seed,
            wall_ms=start.wall_ms,
            profile=start.profile,
            write=write,
            title=f"{settings.name}, live",
            others_outside=len(settings.initial_cluster) > 1 or start.has_known_peers,
            on_secret=lambda: server_log.warn(
                "the recording contains v3 passwords or tokens in plain text; do not share it",
                file=settings.record,
            ),
        )

    recorder = Recorder(settings.record, make_recorder)
    formatters = trace_formatters(settings)
    ended_by = serve_blocking(settings, on_start, recorder.begin, formatters=formatters)
    recorder.end()  # not after a failure: then the last input is the interesting one
    return ended_by
