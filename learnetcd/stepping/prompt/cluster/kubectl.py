"""`kubectl` at the prompt, on the simulated apiserver, and `reconcile`, which runs the controllers.

Source: k8s.io/kubectl pkg/cmd, for the wording of the output.
"""

import re
from dataclasses import replace
from functools import partial
from itertools import pairwise

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.flags import UsageError, Value, integer, switch, text
from learnetcd.etcd.etcdctl.v3.flags import parse
from learnetcd.stepping.prompt.cluster.api_calls import Caller, CommandError
from learnetcd.stepping.prompt.cluster.kubectl_input import parse_deployment
from learnetcd.stepping.prompt.cluster.kubectl_output import (
    FORMATS,
    KINDS,
    container_name,
    format_objects,
    resource,
    title,
)
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.file_system import FileError
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.simulator.kubernetes import errors, rollouts
from learnetcd.stepping.simulator.kubernetes.apiserver import ApiServer
from learnetcd.stepping.simulator.kubernetes.controllers import sync_deployment, sync_replica_set
from learnetcd.stepping.simulator.kubernetes.narration import program_of
from learnetcd.stepping.simulator.kubernetes.objects import NAMESPACE, ApiObject
from learnetcd.stepping.simulator.language.kubernetes_commands import REPLICAS
from learnetcd.stepping.simulator.language.scene_commands import YOU

HELP = """\
This kubectl talks to a simulated apiserver, which has these commands:
  get pods|deploy|rs|leases|all [NAME] [-n NAMESPACE] [-A] [-o name|wide|yaml|json]
  create deployment NAME --image=IMAGE [--replicas=N]    run NAME --image=IMAGE
  scale deploy NAME --replicas=N [--resource-version=N]
  set image deploy NAME CONTAINER=IMAGE    rollout undo deploy NAME
  replace -f FILE    delete KIND NAME...
"""
NO_CONTROLLERS = "No controller runs by itself here. Type `reconcile` to run them once."
NO_ROLLOUT = "Rolling updates are not simulated, so the Pods keep their image."
NO_COLLECTOR = "The garbage collector is not simulated, so the objects that it owned remain."
NO_NODES = "There are no nodes here, so no Pod ever runs or gets ready. Ages are not recorded."
DERIVED = "This list is worked out from the Deployment, so the picture shows a read of that."
ONE_NAMESPACE = f"The simulated apiserver has only the namespace `{NAMESPACE}`."

# The flags have empty descriptions, because `HELP` is the only help.
NAMESPACE_FLAG = text("namespace, n", "")
FLAGS = {
    "get": (text("output, o", ""), switch("all-namespaces, A", ""), switch("no-headers", "")),
    "create": (text("image", ""), integer("replicas", "")),
    "run": (text("image", ""),),
    "scale": (integer("replicas", ""), integer("resource-version", "")),
    "set": (),
    "rollout": (),
    "replace": (text("filename, f", ""),),
    "delete": (),
}


def run(context: Context, arguments: list[str]) -> Steps[int]:
    """Run the words after `kubectl`. The first may be the apiserver's member, such as `S1`."""
    member = 0
    if arguments and re.fullmatch(r"S[1-9]", arguments[0]):
        member = int(arguments[0].removeprefix("S"))
        arguments = arguments[1:]
    if not arguments or arguments[0] == "help" or {"-h", "--help"} & set(arguments):
        context.stdout.write(HELP)
        return 0
    caller = Caller(context, context.scheduler.current.job.terminal or YOU, member)
    return (yield from run_as(caller, arguments))


def run_as(caller: Caller, arguments: list[str]) -> Steps[int]:
    """Run a verb of kubectl for a caller."""
    return (yield from _report_errors(caller.context, _execute(caller, arguments)))


def reconcile(context: Context, arguments: list[str]) -> Steps[int]:
    """Run the Deployment controller and then the ReplicaSet controller, once for each object."""

    def steps() -> Steps[None]:
        if arguments:
            raise CommandError("error: `reconcile` takes no arguments")
        if context.scheduler.world.setup.has_worker:
            context.hint("In this cluster, every Deployment already has its Pods.")
            return
        has_run = False
        for kind, sync in (("Deployment", sync_deployment), ("ReplicaSet", sync_replica_set)):
            caller = Caller(context, program_of("reconcile", kind))
            for item in caller.cached(kind):
                yield from caller.call("reconcile", kind, partial(sync, name=item.name))
                context.stdout.write(f"{title(item)} reconciled\n")
                has_run = True
        if not has_run:
            context.hint("The controllers see no Deployment and no ReplicaSet.")

    return (yield from _report_errors(context, steps()))


def _report_errors(context: Context, steps: Steps[None]) -> Steps[int]:
    try:
        yield from steps
    except UsageError as error:
        context.stderr.write(f"error: {str(error).splitlines()[0]}\n")
        for line in HELP.splitlines():
            context.hint(line)
    except CommandError as error:
        context.stderr.write(f"{error}\n")
    except (errors.NotFound, errors.AlreadyExists) as error:
        kind, name, problem = error.args[0].split(" ", 2)
        reason = type(error).__name__
        context.stderr.write(f'Error from server ({reason}): {resource(kind)} "{name}" {problem}\n')
    except (errors.ApiError, UserError) as error:
        context.stderr.write(f"Error from server: {error.args[0]}\n")
    else:
        return 0
    return 1


# --- verbs --------------------------------------------------------------------------------------


def _execute(caller: Caller, arguments: list[str]) -> Steps[None]:
    verb, flags, operands = _parse_arguments(arguments)
    if verb != "get" and flags.get("namespace", NAMESPACE) != NAMESPACE:
        raise CommandError(f"error: {ONE_NAMESPACE}")
    match verb:
        case "get":
            yield from _get(caller, flags, operands)
        case "create":
            if not operands or KINDS.get(operands[0]) != "Deployment":
                raise UsageError("only `kubectl create deployment` is simulated")
            yield from _create(caller, flags, operands)
        case "run":
            yield from _create(caller, flags, ["pod", *operands])
        case "scale":
            yield from _scale(caller, flags, operands)
        case "set":
            yield from _set_image(caller, operands)
        case "rollout":
            yield from _undo_rollout(caller, operands)
        case "replace":
            yield from _replace(caller, flags, operands)
        case "delete":
            yield from _delete(caller, operands)


def _parse_arguments(arguments: list[str]) -> tuple[str, dict[str, Value], list[str]]:
    """Return the verb, the flags and the other words."""
    verb = _find_verb(arguments)
    if verb not in FLAGS:
        typed = f"kubectl {verb}" if verb else arguments[0]
        raise UsageError(f"`{typed}` is not simulated")
    try:
        flags, words = parse((NAMESPACE_FLAG, *FLAGS[verb]), arguments)
    except UsageError as error:  # a real kubectl may well have the flag
        unknown = r"unknown (?:flag:|shorthand .* in) (-[^\s;,]+).*"
        raise UsageError(re.sub(unknown, r"the flag \1 is not simulated", str(error))) from None
    if not words:  # a flag has taken the verb as its value
        raise UsageError("a flag needs a value")
    return verb, flags, words[1:]


def _find_verb(arguments: list[str]) -> str:
    for previous, word in pairwise(["", *arguments]):
        if not word.startswith("-") and previous not in ("-n", "--namespace"):
            return word
    return ""


def _parse_targets(words: list[str], *, needs_name: bool = True) -> list[tuple[str, str]]:
    """The kinds and names in `pods`, `pod a b`, `pods,rs`, `all` or `pod/a rs/web`."""
    if not words:
        raise UsageError("You must specify the type of resource.")
    if all("/" in word for word in words):
        pairs = [word.split("/", 1) for word in words]
    else:
        kinds, *names = words
        if kinds == "all":
            kinds = "pods,deploy,rs"
        pairs = [[kind, name] for kind in kinds.split(",") for name in names or [""]]
    for kind, name in pairs:
        if kind.lower() not in KINDS:
            raise UsageError(f'the resource type "{kind}" is not simulated')
        _check_name(name, is_required=needs_name)
    return [(KINDS[kind.lower()], name) for kind, name in pairs]


def _stored_targets(caller: Caller, words: list[str]) -> list[tuple[str, str]]:
    """The kinds and names of the objects to change, which must not be derived ones."""
    targets = _parse_targets(words)
    for kind, name in targets:
        if any(item.name == name for item in caller.derived(kind)):
            raise CommandError(
                f"error: changing this {kind} is not simulated; change its Deployment instead"
            )
    return targets


def _check_name(name: str, *, is_required: bool) -> None:
    if is_required and not name:
        raise CommandError("error: resource(s) were provided, but no name was specified")
    if name and not re.fullmatch(r"[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?", name):
        raise CommandError(
            f'error: invalid name "{name}": expected lowercase letters, digits, - and .'
        )


def _get(caller: Caller, flags: dict[str, Value], operands: list[str]) -> Steps[None]:
    context = caller.context
    targets = _parse_targets(operands, needs_name=False)
    if (output := flags.get("output", "")) not in FORMATS:
        raise UsageError(f'the output format "{output}" is not simulated')
    namespace = flags.get("namespace", NAMESPACE)
    if flags.get("all-namespaces"):
        namespace = NAMESPACE
    if flags.get("all-namespaces") and any(name for _, name in targets):
        raise CommandError("error: a resource cannot be retrieved by name across all namespaces")
    items = yield from _fetch(caller, targets, str(namespace))
    pods = []
    if any(item.kind == "Deployment" for item in items):
        pods = caller.cached("Pod") + caller.derived("Pod")
    names = context.scheduler.container_names
    context.stdout.write(format_objects(items, targets, flags, pods, names, caller.node_name))
    if output not in ("", "wide"):
        return
    if not items:
        kind, _ = targets[0]
        _report_empty_list(caller, flags, kind, str(namespace))
    elif not caller.node_name and any(item.kind != "Lease" for item in items):
        context.hint_once(NO_NODES)
    elif any(caller.derived(kind) for kind, _ in targets):
        context.hint_once(DERIVED)


def _fetch(
    caller: Caller, targets: list[tuple[str, str]], namespace: str
) -> Steps[list[ApiObject]]:
    """Get each named object, and list each kind that has no name."""
    items: list[ApiObject] = []
    for kind, name in targets:
        if namespace != NAMESPACE and name:
            raise CommandError(f"error: {ONE_NAMESPACE}")
        if name:
            item = yield from caller.get_object(kind, name)
            items.append(item)
        elif namespace == NAMESPACE:
            items += yield from caller.list_objects(kind)
    return items


def _report_empty_list(caller: Caller, flags: dict[str, Value], kind: str, namespace: str) -> None:
    context = caller.context
    if flags.get("all-namespaces"):
        context.stderr.write("No resources found\n")
    else:
        context.stderr.write(f"No resources found in {namespace} namespace.\n")
    if namespace != NAMESPACE:
        context.hint(ONE_NAMESPACE)
    elif any(item.replicas for item in caller.cached("Deployment")) and kind != "Lease":
        context.hint(NO_CONTROLLERS)


def _replicas(flags: dict[str, Value]) -> int:
    try:
        return REPLICAS.parse(int(flags.get("replicas", 1)))
    except UserError as error:
        raise CommandError(f"error: {error}") from None


def _create(caller: Caller, flags: dict[str, Value], operands: list[str]) -> Steps[None]:
    if len(operands) != 2:
        raise UsageError(f"exactly one NAME is required, got {len(operands) - 1}")
    if not flags.get("image"):
        raise CommandError('error: required flag(s) "image" not set')
    ((kind, name),) = _parse_targets(operands)
    item = ApiObject(kind, name, _replicas(flags), str(flags["image"]))
    try:
        yield from caller.call("create", kind, lambda api: api.create(item))
    except errors.AlreadyExists:
        if kind == "Pod":
            raise
        raise CommandError(
            f'error: failed to create deployment: {resource(kind)} "{name}" already exists'
        ) from None
    if kind == "Deployment":  # kubectl names the container after its image
        _registry, _, tagged_image = item.image.rpartition("/")
        container, *_tag = re.split("[:@]", tagged_image)
        caller.context.scheduler.container_names[name] = container or name
    caller.context.stdout.write(f"{title(item)} created\n")
    if kind == "Deployment":
        _note_limit(caller, NO_CONTROLLERS)


def _scale(caller: Caller, flags: dict[str, Value], operands: list[str]) -> Steps[None]:
    if "replicas" not in flags:
        raise CommandError('error: required flag(s) "replicas" not set')
    replicas = _replicas(flags)
    version = max(0, int(flags.get("resource-version", 0)))

    def scale(api: ApiServer, kind: str, name: str) -> ApiObject:
        if not version:
            return api.patch(kind, name, replicas=replicas)
        item = api.get(kind, name)
        if item.resource_version != version:  # kubectl itself compares, before it sends the update
            raise CommandError(
                f"error: Expected resource version to be {version}, was {item.resource_version}"
            )
        return api.update(replace(item, replicas=replicas))

    for kind, name in _stored_targets(caller, operands):
        if kind not in ("Deployment", "ReplicaSet"):
            raise CommandError(
                "Error from server (NotFound): the server could not find the requested resource"
            )
        item = yield from caller.call("scale", kind, partial(scale, kind=kind, name=name), version)
        caller.context.stdout.write(f"{title(item)} scaled\n")
    if not caller.has_worker:
        caller.context.hint_once(NO_CONTROLLERS)


def _set_image(caller: Caller, operands: list[str]) -> Steps[None]:
    if operands[:1] != ["image"]:
        raise UsageError("only `kubectl set image` is simulated")
    container, _, image = operands[-1].partition("=")
    if not image:
        raise UsageError("at least one image update is required")
    for kind, name in _stored_targets(caller, operands[1:-1]):
        if kind == "Lease":
            raise CommandError("error: the object is not a pod or does not have a pod template")
        for item in caller.cached(kind):
            known = container_name(item, caller.context.scheduler.container_names)
            if item.name == name and container not in (known, "*"):
                raise CommandError(
                    f'error: unable to find container named "{container}"; expected "{known}"'
                )
        patch = partial(ApiServer.patch, kind=kind, name=name, image=image)
        item = yield from caller.call("patch", kind, patch)
        caller.context.stdout.write(f"{title(item)} image updated\n")
        if kind == "Deployment":
            _note_limit(caller, NO_ROLLOUT)


def _undo_rollout(caller: Caller, operands: list[str]) -> Steps[None]:
    if operands[:1] != ["undo"]:
        raise UsageError("only `kubectl rollout undo` is simulated")
    for kind, name in _parse_targets(operands[1:]):
        if kind != "Deployment":
            raise CommandError(f'error: no rollbacker has been implemented for "{kind}"')
        deployment = yield from caller.get_object(kind, name)
        image = rollouts.previous_image(caller.context.scheduler.world, deployment)
        if not image:
            raise CommandError(f'error: no rollout history found for deployment "{name}"')
        patch = partial(ApiServer.patch, kind=kind, name=name, image=image)
        yield from caller.call("patch", kind, patch)
        caller.context.stdout.write(f"{title(deployment)} rolled back\n")
        _note_limit(caller, NO_ROLLOUT)


def _replace(caller: Caller, flags: dict[str, Value], operands: list[str]) -> Steps[None]:
    if operands or not flags.get("filename"):
        raise UsageError("only `kubectl replace -f FILE` is simulated")
    path = str(flags["filename"])
    if path == "-":
        path = "STDIN"
        manifest = yield from caller.context.stdin.read_all()
    else:
        try:
            manifest = caller.context.tree().read(path)
        except FileError as error:
            raise CommandError(f'error: the path "{path}" cannot be read: {error}') from None
    item = parse_deployment(manifest, path)
    _check_name(item.name, is_required=True)
    update = partial(ApiServer.update, item=item)
    try:
        yield from caller.call("replace", item.kind, update, item.resource_version)
    except errors.Conflict:
        raise CommandError(
            f'Error from server (Conflict): error when replacing "{path}": Operation cannot be '
            f'fulfilled on {resource(item.kind)} "{item.name}": the object has been modified; '
            "please apply your changes to the latest version and try again"
        ) from None
    caller.context.stdout.write(f"{title(item)} replaced\n")


def _delete(caller: Caller, operands: list[str]) -> Steps[None]:
    hint = ""
    for kind, name in _stored_targets(caller, operands):
        delete = partial(ApiServer.delete, kind=kind, name=name)
        item = yield from caller.call("delete", kind, delete)
        type_name, _, _ = title(item).partition("/")
        caller.context.stdout.write(f'{type_name} "{name}" deleted\n')
        if kind in ("Deployment", "ReplicaSet"):
            hint = NO_COLLECTOR
        elif kind == "Pod" and item.owner:
            hint = NO_CONTROLLERS
    _note_limit(caller, hint)


def _note_limit(caller: Caller, hint: str) -> None:
    """Explain why the Pods do not follow their Deployment. With a worker, they do."""
    if not caller.has_worker:
        caller.context.hint(hint)
