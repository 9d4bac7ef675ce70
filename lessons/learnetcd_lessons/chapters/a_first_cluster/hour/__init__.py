"""The story of one Deployment, which comes before chapter 1. Its answers are not saved."""

from learnetcd_lessons.checks.exercise import Quiz, Right, Wrong

WHO_TAKES_OVER = Quiz(
    name="who_takes_over",
    question="You scale `web` from 12 to 15, and kubectl reports success. S1 and S3 have that "
    "write, but the message to S2 is lost. Then the leader, S1, crashes, and S2's timeout runs out "
    "first. What happens?",
    options=(
        Right(
            "S3 becomes the leader, and web has 15 replicas.",
            why="S2 needs S3's vote, and S3 won't support a member whose log is behind its own",
        ),
        Wrong(
            "S2 becomes the leader, and web goes back to 12 replicas.",
            belief="",
            refuted_by="web-failover",
            because="S2 asks first, but S3 refuses.",
            correction="A member that lacks a committed write cannot win an election.",
        ),
        Wrong(
            "S2 becomes the leader, and fetches the missing write from S3.",
            belief="",
            refuted_by="web-failover",
            because="Entries flow only from the leader to the followers, so S2 must not win.",
            correction="A new leader already has every committed write.",
        ),
    ),
)

ONE_LEFT = Quiz(
    name="one_left",
    question="S1 is still down, and now S2 crashes too. The leader, S3, is healthy, and has all "
    "the data. Which commands still work?",
    options=(
        Right(
            "Neither `kubectl get` nor `kubectl scale`.",
            why="a write needs a quorum to commit it, and a read needs one to confirm the leader",
        ),
        Wrong(
            "`kubectl get`, but not `kubectl scale`.",
            belief="",
            refuted_by="web-no-quorum",
            because="S3 has the data, but can't be sure that it is the latest.",
            correction="By default, a read needs a quorum too.",
        ),
        Wrong(
            "Both, because the leader is still running.",
            belief="",
            refuted_by="web-no-quorum",
            because="A leader that loses its quorum steps down.",
            correction="A quorum is a majority of all members, including those that are down.",
        ),
    ),
)

TWO_WRITERS = Quiz(
    name="two_writers",
    question="A release script reads `web`: 15 replicas of v1. An autoscaler then scales it to 20. "
    "The script, unaware, changes the image in its copy to v2, and sends the whole copy back, "
    "resourceVersion included. What does etcd hold now?",
    options=(
        Right(
            "20 replicas of v1.",
            why="the script's resourceVersion is out of date, so its update is rejected",
        ),
        Wrong(
            "15 replicas of v2.",
            belief="",
            refuted_by="web-conflict",
            because="The last write would win only if it named no resourceVersion.",
            correction="An update with an old resourceVersion changes nothing.",
        ),
        Wrong(
            "20 replicas of v2.",
            belief="",
            refuted_by="web-conflict",
            because="etcd can't merge two values. The script has to try again.",
            correction="To etcd, a value is only bytes.",
        ),
    ),
)

ENDLESS_UPDATES = Quiz(
    name="endless_updates",
    question="The script and the autoscaler start to fight: one sets 15 replicas, the other 20, "
    "as fast as they can. `web` is the only object in etcd. What happens to the database?",
    options=(
        Right(
            "It grows to its quota, and then etcd rejects writes.",
            why="every update adds a version, and by default etcd discards none by itself",
        ),
        Wrong(
            "It stays the same size, because each value replaces the last.",
            belief="",
            refuted_by="web-full",
            because="Each update adds a version, and the earlier ones stay.",
            correction="etcd keeps a key's earlier versions.",
        ),
        Wrong(
            "It grows to its quota, and then etcd drops the oldest versions.",
            belief="",
            refuted_by="web-full",
            because="At the quota, etcd raises an alarm, and waits for an operator.",
            correction="Reaching the quota does not start a compaction.",
        ),
    ),
)

QUIZZES = (WHO_TAKES_OVER, ONE_LEFT, TWO_WRITERS, ENDLESS_UPDATES)
