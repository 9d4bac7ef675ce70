"""What a correct informer and a correct controller leave behind, and the feedback if not."""

import re
from collections.abc import Callable, Iterator
from dataclasses import replace

from learnetcd.stepping.simulator.kubernetes import watch_cache
from learnetcd.stepping.simulator.kubernetes.apiserver import ApiServer
from learnetcd.stepping.simulator.kubernetes.objects import ApiObject, key_of
from learnetcd.stepping.simulator.world import World
from learnetcd_lessons.checks.client_programs.watchdog import StopProgram
from learnetcd_lessons.checks.exercise import ClientScenario
from learnetcd_lessons.checks.kubernetes import FaultyApiServer, run_scenario
from learnetcd_lessons.checks.run import Run

TYPES = ("ADDED", "MODIFIED", "DELETED")
MEMBER = 2
"""No scenario crashes this member, so its store has the truth."""


def stored_objects(world: World, kind: str) -> dict[str, ApiObject]:
    """Return the objects of a kind that are in etcd, by name."""
    return {item.name: item for item in watch_cache.stored_objects(world, MEMBER, kind)}


# --- the informer ---------------------------------------------------------------------------------


class InformerHandler:
    """Receives an informer's notifications, and checks each against the earlier ones."""

    def __init__(self) -> None:
        self.pods: dict[str, ApiObject] = {}
        self.versions: set[tuple[str, int]] = set()
        self.deleted: set[str] = set()

    def __call__(self, kind: str, pod: ApiObject) -> None:
        """Take one notification, or stop the program if it is wrong."""
        self._validate(kind, pod)
        if kind == "DELETED":
            del self.pods[pod.name]
            self.deleted.add(pod.name)
        else:
            self.pods[pod.name] = replace(pod)  # a copy, in case the program changes its own
            self.versions.add((pod.name, pod.resource_version))

    def _validate(self, kind: str, pod: ApiObject) -> None:
        """Raise `StopProgram` if a notification is malformed or contradicts an earlier one."""
        if kind not in TYPES or not isinstance(pod, ApiObject):
            raise StopProgram(
                f"handle takes one of {', '.join(TYPES)} and a Pod; found {kind!r}, {pod!r}."
            )
        previous = self.pods.get(pod.name)
        report = f"you reported {kind} for Pod {pod.name}"
        if kind == "ADDED" and previous:
            raise StopProgram(f"{report}, but the handler already has that Pod.")
        if kind != "ADDED" and not previous:
            raise StopProgram(f"{report}, but the handler does not have that Pod.")
        if kind == "MODIFIED" and previous and pod.resource_version <= previous.resource_version:
            raise StopProgram(
                f"{report} at resourceVersion {pod.resource_version}, but the handler has already "
                f"seen version {previous.resource_version}."
            )
        if kind == "ADDED" and (pod.name, pod.resource_version) in self.versions:
            raise StopProgram(
                f"you reported version {pod.resource_version} of Pod {pod.name} twice."
            )

    def mistakes(self, api: FaultyApiServer) -> Iterator[str]:
        """Compare the notifications with etcd's history, and then with its final state."""
        world = api.etcd.world
        prefix = key_of("Pod")
        keys = world.member(MEMBER).v3.store.keys
        # The program could see the earlier changes only as the net effect in a list.
        for change in keys.changes(api.unavailable_through + 1):
            name = change.kv.key.removeprefix(prefix).decode()
            revision = change.kv.mod_revision
            if change.is_tombstone:
                was_reported = name in self.deleted
            else:
                was_reported = (name, revision) in self.versions
            if change.kv.key.startswith(prefix) and not was_reported:
                yield (
                    f"the handler missed the change to Pod {name} at revision {revision}, although "
                    "that revision was not compacted."
                )
        pods = stored_objects(world, "Pod")
        for name in sorted(self.pods.keys() - pods.keys()):
            yield f"Pod {name} was deleted, but the handler still has it."
        for name, pod in pods.items():
            if self.pods.get(name) != pod:
                yield f"the handler never received the current version of Pod {name}."


def run_informer(scenario: ClientScenario, inform: Callable[..., object]) -> tuple[str, Run | None]:
    """Run an informer until the scenario has nothing more to tell it."""
    handler = InformerHandler()

    def program(api: ApiServer) -> None:
        inform(api, handler)
        raise StopProgram("your informer returned. It must keep running, even when a watch closes.")

    return run_scenario(scenario, program, lambda api: next(handler.mistakes(api), ""))


# --- the controller -------------------------------------------------------------------------------


def find_controller_mistakes(api: FaultyApiServer, initial_image: str) -> Iterator[str]:
    """Compare the ReplicaSet with what its user last asked for, and the Pods with both.

    Each scenario has a ReplicaSet `web` and an unrelated Pod `db-1`. The Pods that `web` has at
    the start run the image `v0`. The user's requests are read from the scenario's commands.
    """
    commands = "\n".join(api.etcd.executed)
    web = stored_objects(api.etcd.world, "ReplicaSet").get("web")
    pods = stored_objects(api.etcd.world, "Pod")
    if web is None:
        yield "the ReplicaSet has been deleted."
        return
    for field in ("replicas", "image"):
        requested = re.findall(rf"kubectl \w+ \w+ replicaset web .*{field}=(\w+)", commands)
        expected = requested[-1]
        if str(getattr(web, field)) != expected:
            yield (
                f"the user set {field} to {expected}, but your write changed it to "
                f"{getattr(web, field)}. That is a lost update."
            )
    if "db-1" not in pods:
        yield "you deleted the Pod db-1, which belongs to another ReplicaSet."
    owned = [pod for pod in pods.values() if pod.owner == "web"]
    if len(owned) != web.replicas:
        yield f"the ReplicaSet has replicas={web.replicas}, but its Pod count is {len(owned)}."
    if strays := [name for name, pod in pods.items() if pod.owner not in ("web", "db")]:
        yield f"Pod {strays[0]} has no owner, so nothing will ever delete it."
    initial_pods = set(re.findall(r"create pod (web-\d)", commands))
    # A Pod may have been created before or after an edit that the user made in the meantime.
    images = {web.image, initial_image}
    if any(pod.image not in images for pod in owned if pod.name not in initial_pods):
        yield "a new Pod needs the ReplicaSet's image."
    if initial_pods and not any(pod.name in initial_pods and pod.image == "v0" for pod in owned):
        yield "you deleted all running Pods. Delete only those that are not needed."
    if web.status_replicas != web.replicas:
        yield f"status_replicas is {web.status_replicas}; expected {web.replicas}."


def run_controller(
    scenario: ClientScenario, reconcile: Callable[..., object]
) -> tuple[str, Run | None]:
    """Run a controller once."""
    initial_image = re.findall(r"replicaset web [^;]*image=(\w+)", scenario.start)[-1]
    return run_scenario(
        scenario,
        lambda api: reconcile(api, "web"),
        lambda api: next(find_controller_mistakes(api, initial_image), ""),
    )
