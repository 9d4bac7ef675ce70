"""The interpreter of the prompt's shell: it runs parsed commands as tasks."""

import re
from collections.abc import Sequence
from dataclasses import replace

from learnetcd.stepping.prompt.cluster import (
    diagnosis,
    etcdctl,
    etcdctl_lines,
    faults,
    kubectl,
    processes,
    v2,
)
from learnetcd.stepping.prompt.shell import (
    file_commands,
    filters,
    hints,
    job_control,
    jq,
    listings,
    utilities,
)
from learnetcd.stepping.prompt.shell.arguments import UsageError
from learnetcd.stepping.prompt.shell.context import Builtin, Context, run_builtin
from learnetcd.stepping.prompt.shell.expansion import Expander
from learnetcd.stepping.prompt.shell.file_system import FileError
from learnetcd.stepping.prompt.shell.scheduler import Interrupted, Job, Steps, Task, Wait
from learnetcd.stepping.prompt.shell.streams import Pipe, Reader, Terminal, Writer
from learnetcd.util.shell import pasted
from learnetcd.util.shell.parser import parse
from learnetcd.util.shell.syntax import (
    MAX_DEPTH,
    Command,
    IncompleteInputError,
    Script,
    ShellError,
    Statement,
    UnsupportedError,
    commands_in,
    literal,
)

NOT_FOUND = 127


def run_words(context: Context, words: Sequence[str]) -> Steps[int]:
    """Run a function, a built-in command or etcdctl."""
    if context.depth > MAX_DEPTH:
        raise ShellError("the commands are nested too deeply")
    context = replace(context, depth=context.depth + 1)
    if words[0] in context.functions:
        context.arguments = words
        return (yield from run_script(context.functions[words[0]], context))
    command = pasted.unwrap(words)
    if command.variables:
        context = context.with_variables(command.variables)
    if command.has_user:
        context.hint_once(hints.ONE_USER)
    builtin = BUILTINS.get(command.words[0])
    if node := context.scheduler.node:
        builtin = node.command(words, command) or builtin
    elif command.container_tool:
        context.hint_once(hints.NO_CONTAINERS)
    return (yield from _run_program(context, command.words, builtin))


def _run_program(context: Context, words: list[str], builtin: Builtin | None) -> Steps[int]:
    name, *arguments = words
    if faults.is_fault(words) and name not in processes.COMMANDS:
        return (yield from faults.run(context, words))
    if builtin and v2.is_selected(context) and name in v2.VERBS:
        context.hint_once(f"`{name}` alone works on files. For keys, type `etcdctl {name}`.")
    if builtin:
        try:
            return (yield from run_builtin(builtin, context, arguments))
        except UsageError as error:
            context.stderr.write(f"{name}: {error}\n")
            return error.exit_code
        except FileError as error:
            context.stderr.write(f"{name}: {error}\n")
            return 1
    if (etcdctl_arguments := etcdctl_lines.etcdctl_arguments(words)) is not None:
        return (yield from etcdctl.run(context, etcdctl_arguments))
    if v2.is_selected(context) and name in v2.VERBS and not hints.is_shell_builtin(words):
        return (yield from context.run(["etcdctl", *words]))
    return _report_unknown_command(context, words)


def _report_unknown_command(context: Context, words: list[str]) -> int:
    """Fail as `sh` does, or end the whole line if later commands may depend on this one."""
    name = words[0]
    advice = faults.suggest_command(words) or hints.unknown_command_hint(name)
    if hints.is_shell_builtin(words) or not isinstance(context.stdout, Terminal):
        raise UnsupportedError(f"`{name}`", advice)
    context.stderr.write(f"{name}: command not found\n")
    context.hint(advice)
    if name in v2.VERBS and not context.scheduler.node:
        context.hint(etcdctl_lines.USE_V2)
    return NOT_FOUND


def can_run(line: str) -> bool:
    """Whether the prompt has all commands of a line. The line may be the first of several.

    A line that manages a member's process or files is taken to be meant for a real machine.
    """
    try:
        script = parse(f"{line}\n")
    except IncompleteInputError:
        # Judge what precedes the here-document or the line break.
        first = re.split(r"<<|\\$|\n", line)[0]
        return first != line and can_run(first)
    except ShellError:
        return False
    commands = commands_in(script)
    functions = {command.name for command in commands if command.keyword == "function"}
    simple = [command for command in commands if command.words and not command.keyword]
    return all(_has_command(command, functions) for command in simple)


def _has_command(command: Command, functions: set[str]) -> bool:
    words = [literal(word) for word in command.words]
    if faults.is_fault(words):
        return True
    if words[0] in REPAIRS:
        return False
    if words[0] in BUILTINS or words[0] in functions:
        return True
    arguments = etcdctl_lines.etcdctl_arguments(words)
    if arguments is None or etcdctl_lines.reason_for_real_machine(arguments):
        return False
    return not any(word.startswith(("snapshot", "--snapshot")) for word in arguments)


# --- commands -----------------------------------------------------------------------------------


def run_script(script: Script, context: Context) -> Steps[int]:
    """Run statements in order, and return the last one's exit code."""
    exit_code = 0
    for statement in script:
        if statement.is_background:
            context.scheduler.count_command()
            job = _start_job(statement, context)
            exit_code = 0
            context.variables["!"] = str(job.pid)
            if "etcd --" not in job.text:  # a member outlives the job that starts it
                context.hint(hints.job_hint(job))
            yield from job_control.wait_until_started(context.scheduler, job)
        else:
            exit_code = yield from _run_statement(statement, context)
    return exit_code


def _start_job(statement: Statement, context: Context) -> Job:
    job = job_control.new_job(context.scheduler, statement.text, replaces_current=True)
    inner = replace(context.with_variables({}), stdin=Reader(Pipe(is_closed=True)))
    task = context.scheduler.start(_run_statement(statement, inner), job, context.report)
    context.scheduler.background[str(job.pid)] = task
    return job


def _run_statement(statement: Statement, context: Context) -> Steps[int]:
    exit_code = 0
    for pipeline in statement.pipelines:
        if pipeline.operator == "&&" and exit_code != 0:
            continue
        if pipeline.operator == "||" and exit_code == 0:
            continue
        exit_code = yield from _run_pipeline(pipeline.commands, context)
        if pipeline.is_negated:
            exit_code = 0 if exit_code else 1
        context.variables["?"] = str(exit_code)
    return exit_code


def _run_pipeline(commands: Sequence[Command], context: Context) -> Steps[int]:
    if len(commands) == 1:
        return (yield from _run_command(commands[0], context))
    tasks: list[Task] = []
    errors: list[ShellError] = []

    def run_stage(command: Command, stdin: Reader, output: Pipe) -> Steps[int]:
        stdout = context.stdout if command is commands[-1] else output
        try:
            inner = replace(context.with_variables({}), stdin=stdin, stdout=stdout)
            return (yield from _run_command(command, inner))
        except ShellError as error:
            errors.append(error)
            for task in tasks:  # they must not mistake this for the end of their input
                task.is_interrupted = True
                task.is_refused = True
            return 2
        finally:
            output.is_closed = True

    stdin = context.stdin
    for command in commands:
        output = Pipe()
        tasks.append(context.scheduler.start_subtask(run_stage(command, stdin, output)))
        stdin = Reader(output)
    # Wait for the last command, and then for the others, unless they may never end, like a watch.
    yield Wait(lambda: tasks[-1].exit_code is not None, is_idle=True)
    yield Wait(lambda: all(task.exit_code is not None or task.wait.is_idle for task in tasks))
    for task in tasks:
        task.is_interrupted = True  # nobody reads its output any more
    if errors:
        raise errors[0]
    return tasks[-1].exit_code or 0


def _run_command(command: Command, context: Context) -> Steps[int]:
    context.scheduler.count_command()
    words = yield from Expander(context, run_script).arguments(command.words)
    old_texts: dict[Pipe, str] = {}
    try:
        for redirection in command.redirections:
            target = yield from Expander(context, run_script).target(redirection)
            try:
                context = yield from _redirect(context, redirection.operator, target, old_texts)
            except FileError as error:
                context.stderr.write(f"sh: {target}: {error}\n")
                return 1
        return (yield from _run_redirected(command, words, context))
    except (ShellError, Interrupted) as error:
        if isinstance(error, ShellError) or context.scheduler.current.is_refused:
            _restore(old_texts)
        raise


def _restore(old_texts: dict[Pipe, str]) -> None:
    """Refill the files that `>` has emptied for a command that the prompt could not run."""
    for file, text in old_texts.items():
        if not file.text:
            file.write(text)


def _run_redirected(command: Command, words: list[str], context: Context) -> Steps[int]:
    if command.keyword:
        return (yield from _run_compound_command(command, words, context))
    if words and command.assignments:
        return (yield from _run_with_assignments(command, words, context))
    if words:
        return (yield from context.run(words))
    yield from _assign(command, context)
    if any(part.kind == "command" for part in command.parts()):
        return int(context.variables["?"])  # the exit code of the last `$(...)`
    return 0


def _assign(command: Command, context: Context) -> Steps[None]:
    for name, word in command.assignments:
        value = yield from Expander(context, run_script).text(word)
        context.assign(name, value)


def _run_with_assignments(command: Command, words: list[str], context: Context) -> Steps[int]:
    """Run a command such as `x=1 f`, after which `x` has its earlier value."""
    temporary = {name for name, _ in command.assignments}
    inner = context.with_variables({})
    inner.exported |= temporary
    yield from _assign(command, inner)
    exit_code = yield from inner.run(words)
    for name, value in inner.variables.items():
        if name not in temporary:
            context.variables[name] = value
    context.exported |= inner.exported - temporary
    return exit_code


def _redirect(
    context: Context, operator: str, target: str, old_texts: dict[Pipe, str]
) -> Steps[Context]:
    """Return a context in which the redirected stream is replaced."""
    if operator.startswith("<"):
        text = context.tree().read(target) if operator == "<" else target
        if operator == "<<<":
            text += "\n"
        return replace(context, stdin=Reader(Pipe(text, is_closed=True)))
    writer = yield from _open_output(context, operator, target, old_texts)
    if operator == "&>":
        return replace(context, stdout=writer, stderr=writer)
    if operator.startswith("2"):
        return replace(context, stderr=writer)
    return replace(context, stdout=writer)


def _open_output(
    context: Context, operator: str, target: str, old_texts: dict[Pipe, str]
) -> Steps[Writer]:
    """Open the target of a redirection. Save a file's text in `old_texts`, for `_restore`."""
    if operator.endswith("&") or target in ("/dev/stdout", "/dev/stderr"):
        return context.stderr if target in ("2", "/dev/stderr") else context.stdout
    if target == "/dev/null":
        return Pipe()
    if target.startswith("/dev/") or not target:
        raise UnsupportedError(f"writing to {target!r}")
    tree = context.tree()
    old = tree.find(target)
    if old and isinstance(old.content, Pipe):
        old_texts.setdefault(old.content, old.content.text)
    file = tree.open(target, appends=operator.endswith(">>"))
    yield from tree.commit()
    return file


def _run_compound_command(command: Command, words: list[str], context: Context) -> Steps[int]:
    exit_code = 0
    match command.keyword:
        case "function":
            context.functions[command.name] = command.scripts[0]
        case "{":
            exit_code = yield from run_script(command.scripts[0], context)
        case "for":
            for word in words:
                context.assign(command.name, word)
                exit_code = yield from run_script(command.scripts[0], context)
        case "while" | "until":
            exit_code = yield from _run_loop(command, context)
        case "if":
            exit_code = yield from _run_if(command.scripts, context)
    return exit_code


def _run_loop(command: Command, context: Context) -> Steps[int]:
    condition, body = command.scripts
    exit_code = 0
    while True:
        status = yield from run_script(condition, context)
        is_done = status == 0 if command.keyword == "until" else status != 0
        if is_done:
            return exit_code
        context.scheduler.count_command()
        exit_code = yield from run_script(body, context)


def _run_if(scripts: list[Script], context: Context) -> Steps[int]:
    while len(scripts) >= 2:
        condition, body, *scripts = scripts
        status = yield from run_script(condition, context)
        if status == 0:
            return (yield from run_script(body, context))
    if scripts:  # the `else`
        return (yield from run_script(scripts[0], context))
    return 0


def _run_sh(context: Context, arguments: list[str]) -> Steps[int]:
    if len(arguments) < 2 or arguments[0] != "-c":
        raise UnsupportedError("this form of `sh`", "Use `sh -c 'COMMANDS'`.")
    exported = context.exported
    inner = replace(
        context,
        variables={name: text for name, text in context.variables.items() if name in exported},
        exported=set(exported),
        functions={
            name: body for name, body in context.functions.items() if f"{name}()" in exported
        },
        arguments=arguments[2:],
    )
    inner.variables["?"] = "0"
    try:
        script = parse(f"{arguments[1]}\n")
    except IncompleteInputError as error:
        raise ShellError(f"the commands after `sh -c` lack {error}") from None
    return (yield from run_script(script, inner))


def _time(context: Context, arguments: list[str]) -> Steps[int]:
    if not arguments or arguments[0].startswith("-"):
        raise UnsupportedError("this form of `time`", "Use `time COMMAND`.")
    started_at = context.scheduler.world.now
    words = ["env", *arguments] if "=" in arguments[0] else arguments
    exit_code = yield from context.run(words)
    elapsed_ms = context.scheduler.world.now - started_at
    context.hint(f"That took {elapsed_ms:,} ms of simulated time.")
    return exit_code


REPAIRS = {
    **processes.COMMANDS,
    **file_commands.COMMANDS,
    **listings.COMMANDS,
    "etcdutl": etcdctl.run_etcdutl,
}
"""The commands that manage the members' processes and files."""
BUILTINS: dict[str, Builtin] = {
    **utilities.COMMANDS,
    **filters.COMMANDS,
    **job_control.COMMANDS,
    **REPAIRS,
    "time": _time,
    "jq": jq.run,
    "curl": diagnosis.curl,
    "logs": diagnosis.logs,
    "journalctl": diagnosis.logs,
    "k": kubectl.run,
    "kubectl": kubectl.run,
    "reconcile": kubectl.reconcile,
    "sh": _run_sh,
    "bash": _run_sh,
}
