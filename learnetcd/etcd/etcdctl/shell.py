"""An interactive shell that runs verbs without the `learnetcd ctl` prefix.

    $ learnetcd ctl shell
    ctl> set /msg hello
    curl -X PUT http://127.0.0.1:2379/v2/keys/msg -d value=hello
    hello
    ctl> get /m[Tab]

Each line is parsed like a command line, so all flags work. The equivalent curl command is printed
above each response. Tab completes verbs, flags and keys, Ctrl+C stops a watch, and Ctrl+D exits.
Commands can also be read from a file: `learnetcd ctl shell < lines`.
"""

import base64
import shlex
import sys
from collections.abc import Callable, Iterator
from functools import partial
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl import completion
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.completion import FindCandidates
from learnetcd.etcd.etcdctl.failures import CommandEnded, print_error
from learnetcd.util.text import bytes_to_text

if TYPE_CHECKING:
    from prompt_toolkit.completion import CompleteEvent, Completer, Completion
    from prompt_toolkit.document import Document

PROMPT = "ctl> "
WELCOME = "Tab completes, `help` lists the commands, `help get` explains one, and Ctrl+D exits."
EXIT_COMMANDS = ("exit", "quit")


def shell(call: Call) -> None:
    """Run each line, continuing after failures."""
    # The shell reads the member list and the password only once, at startup, and passes them to
    # each command as flags. A password that was typed at the prompt is kept only in the header.
    endpoints = ",".join(map(str, call.client.endpoints))
    global_flags = {**call.global_flags, "endpoints": endpoints, "no-sync": True, "curl": True}
    if "Authorization" in call.client.headers:
        header = call.client.headers["Authorization"].removeprefix("Basic ")
        global_flags["username"] = bytes_to_text(base64.b64decode(header))
    from learnetcd.etcd.etcdctl import line  # a circular import, through the verb table

    run_repl(call, partial(line.execute, inherited_flags=global_flags))


def run_repl(
    call: Call,
    run_command: Callable[[list[str]], None],
    find: FindCandidates = completion.candidates,
) -> None:
    """Run each line with `run_command`, using `find` for tab completion."""
    lines = read_prompt_lines(call, find) if sys.stdin.isatty() else sys.stdin
    for line in lines:
        try:
            args = shlex.split(line, comments=True)
        except ValueError as error:
            print_error(f"{error}.\n")
            continue
        if args and args[0] in EXIT_COMMANDS:
            return
        if args:
            execute(args, run_command)


def execute(args: list[str], run_command: Callable[[list[str]], None]) -> None:
    """Run one line, and print its error if it fails."""
    try:
        if args[0] == "shell":
            raise UserError("You are already in the shell. Ctrl+D exits.")
        run_command(args)
    except CommandEnded as end:
        print_error(end.text)
    except UserError as error:
        print_error(f"{error}\n")
    except KeyboardInterrupt:
        print(file=sys.stderr)
    sys.stdout.flush()


# --- at a terminal ------------------------------------------------------------------------------


def read_prompt_lines(call: Call, find: FindCandidates = completion.candidates) -> Iterator[str]:
    """Read lines at the prompt; Ctrl+C clears the line, Ctrl+D ends the shell."""
    from prompt_toolkit import PromptSession  # imported here: no other verb needs it

    session: PromptSession[str] = PromptSession(completer=make_completer(call, find))
    print(WELCOME)
    while True:
        try:
            yield session.prompt(PROMPT)
        except KeyboardInterrupt:
            continue
        except EOFError:
            return


def make_completer(call: Call, find: FindCandidates = completion.candidates) -> Completer:
    """Return the completer for Tab."""
    from prompt_toolkit.completion import Completer, Completion

    class VerbAndKeyCompleter(Completer):
        """Completes verbs, flags and the cluster's keys."""

        def get_completions(
            self, document: Document, complete_event: CompleteEvent
        ) -> Iterator[Completion]:
            """Return the candidates for the last word."""
            line = document.text_before_cursor
            _, _, last_word = line.rpartition(" ")
            for candidate in find(line, call.global_flags):
                yield Completion(candidate, start_position=-len(last_word))

    return VerbAndKeyCompleter()
