"""The exercises of chapter 20: a controller, an informer, and what etcd's failures do to them."""

from learnetcd_lessons.chapters.etcd_under_kubernetes.checks import run_controller, run_informer
from learnetcd_lessons.checks.exercise import (
    ClientProgram,
    ClientScenario,
    Hints,
    Option,
    Predict,
    Quiz,
    Right,
    Round,
    Statement,
    Wrong,
)
from learnetcd_lessons.content.chapter import read_chapter

ETCD = "profile etcd-3.5; api v3"
SINGLE_MEMBER = f"members S1; {ETCD}"

# --- conflicts ------------------------------------------------------------------------------------

WEB = "elect S1; Script: kubectl S1 create deployment web replicas=2 image=v1"
SCALED = f"{WEB}; Autoscaler: kubectl S1 patch deployment web replicas=5"


def deployment_options(*states: tuple[int, str]) -> tuple[Option, ...]:
    """Return one option for each possible state of the Deployment."""
    return tuple(
        Option(
            f"{count} replicas of {image}", f"S1 has deployment web replicas={count} image={image}"
        )
        for count, image in states
    )


AFTER_SCALING = deployment_options((2, "v2"), (5, "v1"), (5, "v2"))

WHICH_WRITE = Predict(
    name="which_write",
    number=1,
    title="Predict the conflicts",
    task="""
In each run, the Deployment `web` was created at revision 2, with 2 replicas of the image `v1`. A
script read it then, and now wants to change the image to `v2`. What does etcd hold at the end?

`kubectl replace` sends an update with the whole object, and `kubectl set image` sends a patch.
""",
    hints=Hints(
        question="Does the request name a resourceVersion? If so, has this object's key been "
        "written since that revision?",
        rule="Kubernetes API concepts, Updates to existing resources: an update is rejected with "
        "409 Conflict if its resourceVersion differs from the stored object's.",
        near_solution="An update replaces every field, and a patch only those that it names. A "
        "write to another key, or an unchanged value, leaves the mod revision as it was.",
    ),
    question="What does etcd hold at the end?",
    rounds=(
        Round(
            "An autoscaler has raised the replicas to 5. The script hears of that, sets 5 in its "
            "own copy too, and sends the copy with the resourceVersion that it read.",
            AFTER_SCALING,
            setup=SINGLE_MEMBER,
            start=SCALED,
            picture="kubernetes",
            then="Script: kubectl S1 replace deployment web replicas=5 image=v2 resourceVersion:2 "
            "fails:maybe",
            why="the object is now at version 3, so the update is rejected, whatever it contains",
        ),
        Round(
            "An autoscaler has raised the replicas to 5. The script sends a patch.",
            AFTER_SCALING,
            setup=SINGLE_MEMBER,
            start=SCALED,
            picture="kubernetes",
            then="Script: kubectl S1 patch deployment web image=v2 fails:maybe",
            why="the apiserver applies a patch to the current version of the object",
        ),
        Round(
            "An autoscaler has raised the replicas to 5. To avoid a conflict, the "
            "script looks up the new resourceVersion and sends its old copy with that number.",
            AFTER_SCALING,
            setup=SINGLE_MEMBER,
            start=SCALED,
            picture="kubernetes",
            then="Script: kubectl S1 replace deployment web replicas=2 image=v2 resourceVersion:3 "
            "fails:maybe",
            why="the version matches, and nothing tells the apiserver that the rest is stale",
        ),
        Round(
            "Nobody has touched the Deployment, but two new Pods have taken the store to revision "
            "4. The script sends its whole copy.",
            deployment_options((2, "v1"), (2, "v2")),
            setup=SINGLE_MEMBER,
            start=f"{WEB}; kubectl S1 create pod a; kubectl S1 create pod b",
            picture="kubernetes",
            then="Script: kubectl S1 replace deployment web replicas=2 image=v2 resourceVersion:2 "
            "fails:maybe",
            why="the comparison is with the mod revision of this key, not the store's revision",
        ),
        Round(
            "An autoscaler has raised the replicas to 5 and lowered them to 2 again. The script "
            "sends its whole copy.",
            deployment_options((2, "v1"), (2, "v2")),
            setup=SINGLE_MEMBER,
            start=f"{SCALED}; Autoscaler: kubectl S1 patch deployment web replicas=2",
            picture="kubernetes",
            then="Script: kubectl S1 replace deployment web replicas=2 image=v2 resourceVersion:2 "
            "fails:maybe",
            why="the apiserver compares versions rather than contents, and the version is now 4",
        ),
    ),
)


def replica_set_commands(replicas: int, pods: int) -> str:
    """Return the commands that create the ReplicaSet `web`, its Pods, and an unrelated Pod."""
    return "; ".join(
        [
            "elect S1; kubectl S1 create pod db-1 owner=db",
            f"kubectl S1 create replicaset web replicas={replicas} image=v1",
            *(f"kubectl S1 create pod web-{n + 1} image=v0 owner=web" for n in range(pods)),
        ]
    )


NEW_LEADER = "crash S1; run until leader; settle"

RECONCILE = ClientProgram(
    name="reconcile",
    number=2,
    title="A controller that survives conflicts",
    task="""
Write the ReplicaSet controller, `reconcile(api, name)`. It creates or deletes Pods until the
ReplicaSet owns `replicas` of them, and reports that number in `status_replicas`. A new Pod gets the
ReplicaSet's `image`. Leave other Pods alone, and do not replace Pods that are already running.

You are not the only writer. Until you have written the status, a user may edit the ReplicaSet, and
the controller's previous instance may complete a pass of its own, status included. Never undo the
user's changes, and return only once you have acted on the latest of them. A request may also time
out, and a Pod may be gone by the time you delete it.

No controller can prevent changes after its last read. Kubernetes would call yours again for those.

The stub lists the methods of `api`.
""",
    hints=Hints(
        question="When a request fails, which of the things that you read earlier can you still "
        "rely on?",
        rule="Kubernetes API conventions, Concurrency control and consistency: after a conflict, "
        "the client must get the object again, apply its changes to it, and try again.",
        near_solution="Put everything inside one loop: read the ReplicaSet, list the Pods, create "
        "or delete the difference, and update the status. Return after the update, and start over "
        "after any of the three errors.",
    ),
    reference_symbols=("learnetcd.stepping.simulator.kubernetes.controllers:sync_replica_set",),
    play=run_controller,
    scenarios=(
        ClientScenario("Scaling up from 1 Pod to 3", replica_set_commands(3, pods=1)),
        ClientScenario(
            "Scaling up after the image has changed",
            f"{replica_set_commands(2, pods=1)}; kubectl S1 patch replicaset web image=v2",
        ),
        ClientScenario("Scaling down from 3 Pods to 1", replica_set_commands(1, pods=3)),
        ClientScenario(
            "The user scales from 2 to 4 just before your update",
            replica_set_commands(2, pods=0),
            (("before update 1", "kubectl S2 patch replicaset web replicas=4"),),
        ),
        ClientScenario(
            "The user edits the ReplicaSet before each of your first three updates",
            replica_set_commands(2, pods=0),
            (
                ("before update 1", "kubectl S2 patch replicaset web replicas=3"),
                ("before update 2", "kubectl S2 patch replicaset web replicas=1 image=v2"),
                ("before update 3", "kubectl S2 patch replicaset web replicas=2"),
            ),
        ),
        ClientScenario(
            "Your first write is committed, but its response is lost",
            replica_set_commands(2, pods=0),
            (("during write 1", "cancel c{id}; settle"),),
        ),
        ClientScenario(
            "The leader crashes before it replicates your first write",
            replica_set_commands(2, pods=0),
            (("during write 1", f"partition 1|23; {NEW_LEADER}"),),
        ),
        ClientScenario(
            "The user deletes a Pod just before you do",
            replica_set_commands(1, pods=3),
            (("before delete 1", "kubectl S2 delete pod {name}"),),
        ),
        ClientScenario(
            "The previous instance creates the Pods just after your list",
            replica_set_commands(2, pods=0),
            (("after list 1", "controller S2 replicaset web"),),
        ),
        ClientScenario(
            "The user scales from 2 to 3 just after your list",
            replica_set_commands(2, pods=2),
            (("after list 1", "kubectl S2 patch replicaset web replicas=3"),),
        ),
    ),
)

# --- list and watch -------------------------------------------------------------------------------


def kubectl(*commands: str) -> str:
    """Return the scene commands for another client's requests."""
    return "; ".join(f"kubectl S2 {command}" for command in commands)


PODS = f"elect S1; {kubectl('create pod a', 'create pod b', 'create pod c')}"
COMPACT = "apiserver S2 compact; apiserver S2 compact; settle"

INFORM = ClientProgram(
    name="inform",
    number=3,
    title="An informer that misses nothing",
    task="""
Write `inform(api, handle)`, which runs forever and calls `handle(type, pod)` for each change to a
Pod. The type is `"ADDED"`, `"MODIFIED"` or `"DELETED"`, and Pods that exist at the start count as
added.

Report every change exactly once and in order, even if a Pod lives for only a moment. A watch can
close at any time. If the changes that you need have been compacted, report their net effect
instead, so that the handler still ends up with exactly the Pods that exist.

The stub lists the methods of `api`. The check stops your function when there is nothing left to
report.
""",
    hints=Hints(
        question="After a new list, how can you tell that a Pod was deleted while you were away?",
        rule="Kubernetes API concepts, Efficient detection of changes: a disconnected client "
        "resumes from the last resourceVersion it received. After 410 Gone, it lists again and "
        "watches from the resourceVersion of that list.",
        near_solution="Keep a dictionary of the Pods that you have reported, and the last "
        "resourceVersion. An outer loop lists, and reports how the list differs from the "
        "dictionary. An inner loop keeps watching, and updates both with each event, until Gone is "
        "raised.",
    ),
    play=run_informer,
    scenarios=(
        ClientScenario(
            "Pods change while your watch is open",
            f"{PODS}; {kubectl('create pod old', 'delete pod old')}",
            (("during watch 1", kubectl("create pod d", "patch pod a image=v2", "delete pod b")),),
        ),
        ClientScenario(
            "A Pod comes and goes between your list and your watch",
            PODS,
            (("after list 1", kubectl("create pod job", "delete pod job")),),
        ),
        ClientScenario(
            "Pods change after your watch has closed",
            PODS,
            (
                ("during watch 1", kubectl("create pod d", "delete pod a")),
                ("after watch 1", kubectl("create pod job", "delete pod job")),
            ),
        ),
        ClientScenario(
            "The member that serves your watch crashes",
            PODS,
            (
                (
                    "during watch 1",
                    f"{NEW_LEADER}; {kubectl('create pod job', 'delete pod job')}",
                ),
            ),
        ),
        ClientScenario(
            "The history is compacted while you are disconnected",
            PODS,
            (
                (
                    "after watch 1",
                    f"{kubectl('delete pod a', 'patch pod b image=v2', 'create pod d')}; {COMPACT}",
                ),
                ("after list 2", kubectl("create pod job", "delete pod job")),
            ),
        ),
        ClientScenario(
            "The history is compacted twice, with events before and in between",
            PODS,
            (
                ("during watch 1", kubectl("delete pod a", "create pod d", "patch pod b image=v2")),
                ("after watch 1", f"{kubectl('delete pod d', 'create pod e')}; {COMPACT}"),
                ("after watch 2", f"{kubectl('delete pod e')}; {COMPACT}"),
            ),
        ),
    ),
)

# --- quizzes --------------------------------------------------------------------------------------

WHAT_CREATED_MEANS = Quiz(
    name="what_created_means",
    question="You create a Deployment, and `kubectl` prints `deployment.apps/web created`. What is "
    "guaranteed at that moment?",
    background=(
        "kubectl talks to the apiserver, which keeps each object as a key in etcd.",
        "A Deployment asks for a ReplicaSet, which asks for Pods.",
    ),
    options=(
        Right(
            "The Deployment's key is committed in etcd.",
            why="the apiserver responds after one transaction, and controllers do the rest later",
        ),
        Wrong(
            "The Deployment, its ReplicaSet and its Pods are committed in etcd.",
            belief="M60",
            refuted_by="deployment-to-pods",
            because="When kubectl has its response, the store holds one key and no Pods.",
            correction="Controllers create the ReplicaSet and the Pods in later writes.",
        ),
        Wrong(
            "The Deployment controller has accepted the Deployment.",
            belief="M60",
            refuted_by="deployment-to-pods",
            because="kubectl has its response before any controller has run.",
            correction="The apiserver does not wait for any controller.",
        ),
    ),
)

AFTER_A_RESTORE = Quiz(
    name="after_a_restore",
    question="etcd was at revision 9,000 and is restored from a backup of revision 7,000, with "
    "no special flags. An apiserver resumes its watch at 9,001, and then 2,500 Pods are created. "
    "How many of them reach its cache?",
    background=("Creating a Pod takes one revision. Assume that nothing else writes.",),
    options=(
        Right(
            "Only the last 500, through the watch.",
            why="etcd lets a watch wait for a future revision, and the first 2,000 Pods reuse the "
            "revisions before it",
        ),
        Wrong(
            "All of them, after 410 Gone and a new list.",
            belief="M61",
            refuted_by="stale-after-restore",
            because="Only revisions that are too old are rejected, so the watch at 9,001 opens "
            "normally. In a similar case with a few Pods, the apiserver gets no error.",
            correction="Revision 9,001 has not been compacted, so etcd reports no error.",
        ),
        Wrong(
            "All of them, through the watch.",
            belief="M15",
            refuted_by="stale-after-restore",
            because="The watch skips revisions 7,001 to 9,000. In a similar case with a few Pods, "
            "Pod d gets a revision that the cache has already passed.",
            correction="The watch asks for nothing before revision 9,001.",
        ),
    ),
)

SECOND_NODE = Quiz(
    name="second_node",
    optional=True,
    question="You have grown a control plane from one node to two, each with an etcd voter. The "
    "new node fails at night. What gets `kubectl apply` working again?",
    options=(
        Right(
            "Repairing that node, or rebuilding the etcd cluster.",
            why="every change needs a quorum, which is now two of two, and so does removing a "
            "member",
        ),
        Wrong(
            "Waiting until the first node has elected itself again.",
            belief="M36",
            refuted_by="second-node",
            because="One of two voters is not a majority. In a similar case, the second node, S2, "
            "has yet to start, and S1 alone can serve no request.",
            correction="One of two voters can't win an election.",
        ),
        Wrong(
            "Removing the failed member with `etcdctl member remove`.",
            belief="",
            refuted_by="second-node",
            because="The removal is a log entry, which needs both voters. In a similar case, the "
            "second node, S2, has yet to start, and can't be removed either.",
            correction="The removal is a log entry, which needs both voters.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Trace Kubernetes' errors to etcd, write a controller and an informer, and "
    "recognize the ways in which etcd takes a control plane down.",
    exercises=(WHICH_WRITE, RECONCILE, INFORM),
    quizzes=(WHAT_CREATED_MEANS, SECOND_NODE, AFTER_A_RESTORE),
    statements=(
        Statement(
            "A resourceVersion is an etcd revision, and makes an update a compare-and-swap.",
            "update-conflict",
        ),
        Statement(
            "A watcher resumes from its last revision, and must list again if that is compacted.",
            "too-old",
        ),
        Statement(
            "A second control-plane node adds no safety, because the quorum needs both.",
            "second-node",
        ),
    ),
)
