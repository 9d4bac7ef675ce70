"""`learnetcd serve`: reads the settings, opens the journal, and runs a server until it is stopped.

    0        --help, --version; the member was removed from its cluster
    1        a setting, the data directory or a port can't be used: one sentence says why
    2        the command line has an unknown flag or a bad value
    SIGTERM  the server stops gently, and ends by that signal, as etcd does (143 in a shell)

Before the journal is open, errors go to the terminal. Later they go to the journal, because the
user may not be at the terminal any more.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence
from pathlib import Path

from learnetcd import __version__
from learnetcd.core.raft.overrides import OURS, Overrides
from learnetcd.errors import UserError
from learnetcd.resource_limits import what_ran_out
from learnetcd.server import journal
from learnetcd.server.bootstrap.discovery import ClusterIsFull
from learnetcd.server.data_directory import is_proxy_wanted
from learnetcd.server.failures import first_cause
from learnetcd.server.notify import tell_systemd_ready
from learnetcd.server.observe.recording import Recorder, Start, Write
from learnetcd.server.observe.trace_stream import Words
from learnetcd.server.options.configuration import read_settings
from learnetcd.server.options.help import help_text
from learnetcd.server.options.setting_sources import WrongUsage
from learnetcd.server.options.settings import Settings
from learnetcd.server.server import Server, end_by, serve_until_ended
from learnetcd.server.transport.peers import Removed
from learnetcd.server.v2proxy import proxy
from learnetcd.text import printable_lines, read_text

HELP = {"--help", "-help", "-h"}
VERSION = {"--version", "-version", "--version=true", "-version=true"}


def run(words: Sequence[str]) -> int:
    """Serve until a signal comes, and return the exit code."""
    if HELP & {*words}:
        print(help_text(), end="")
        return 0
    if VERSION & {*words}:
        print(f"learnetcd {__version__}")
        return 0
    try:
        settings, warnings = read_settings(words, os.environ, read_file)
        parts = parts_of(settings)
        journal.open_journal(settings)
    except WrongUsage as error:
        raise UserError(f"{error} `learnetcd serve --help` lists all flags.") from error
    except UserError as error:
        print(f"learnetcd serve: {printable_lines(str(error))}", file=sys.stderr)
        return 1
    return serve_until_stopped(settings, warnings, parts)


def read_file(path: str) -> str:
    """The text of a file."""
    return read_text(Path(path), "file of settings")


def parts_of(settings: Settings) -> Overrides:
    """The learner's functions that this member runs, after a trial has shown that they answer."""
    if not settings.own:
        return OURS
    from learnetcd.session.student_code.adapters import fitted  # only learners load it
    from learnetcd.session.student_code.trial import loaded_after_trial

    own = loaded_after_trial(Path(settings.own))
    return fitted(own.functions, own.ask)


def on_start(server: Server) -> None:
    """Clients are accepted."""
    tell_systemd_ready()


def serve_until_stopped(
    settings: Settings, warnings: Sequence[str], parts: Overrides = OURS
) -> int:
    """Run the server, with its journal open."""
    journal.info(f"learnetcd {__version__}", name=settings.name, data_dir=settings.data_dir)
    if parts.names:
        journal.info(f"{settings.own} runs in this member: {', '.join(parts.names)}")
    for warning in warnings:
        journal.warn(warning)
    try:
        ended_by = serve_unwrapping_errors(settings, parts)
    except Removed as error:
        journal.warn(str(error))
        return 0  # after a 1, systemd would start it again
    except UserError as error:
        journal.error(str(error))
        return 1
    except Exception as error:
        if lack := what_ran_out(error):
            journal.error(lack)
            return 1
        if parts.names:
            journal.error(
                f"{settings.own} has stopped this member: {str(error) or type(error).__name__}"
            )
            return 1
        # A bug of ours, or data that contradict the leader's: etcd panics then. The command line
        # prints the error; the journal needs it, too.
        journal.error(f"stopped by {type(error).__name__}: {error}")
        raise
    finally:
        journal.close_journal()
    end_by(ended_by)
    return 0


def serve_unwrapping_errors(settings: Settings, parts: Overrides) -> int:
    """Serve; if a task fails, raise its own exception instead of a group of exceptions."""
    try:
        return serve_member_or_proxy(settings, parts)
    except ExceptionGroup as group:
        raise first_cause(group) from group


def serve_member_or_proxy(settings: Settings, parts: Overrides) -> int:
    """Run a member, or a proxy; or a proxy because the cluster is full."""
    if is_proxy_wanted(settings):
        return proxy.serve_until_ended(settings)
    try:
        if settings.record:
            return serve_and_record(settings)
        return serve_until_ended(settings, started=on_start, words=words_of(settings), parts=parts)
    except ClusterIsFull as full:
        if settings.discovery_fallback == "exit":
            raise
        journal.warn(f"{full} Until then, this is a proxy (--discovery-fallback).")
        return proxy.serve_until_ended(settings)


def words_of(settings: Settings) -> Words | None:
    """The texts of the trace stream, if there is one."""
    if not settings.trace_stream:
        return None
    # The session and the simulator would add almost half to the start of every server.
    from learnetcd.session.real.member_status import status_of
    from learnetcd.simulator.sentences import event_sentence

    return Words(event_sentence, status_of)


def serve_and_record(settings: Settings) -> int:
    """Run a member, and record its inputs."""
    from learnetcd.simulator.live_recorder import (
        LiveRecorder,  # loaded only for a recording
    )

    def recorder_of(start: Start, write: Write) -> LiveRecorder:
        return LiveRecorder(
            start.member,
            start.stored,
            seed=start.seed,
            wall_ms=start.wall_ms,
            profile=start.profile,
            write=write,
            title=f"{settings.name}, live",
            others=len(settings.initial_cluster) > 1 or start.knows_others,
            on_secret=lambda: journal.warn(
                "the recording contains v3 passwords or tokens in plain text; do not share it",
                file=settings.record,
            ),
        )

    recorder = Recorder(settings.record, recorder_of)
    words = words_of(settings)
    ended_by = serve_until_ended(settings, on_start, recorder.begin, words=words)
    recorder.end()  # not after a failure: then the last input is the interesting one
    return ended_by
