"""Seeded runs in which clients write while members crash and the network fails."""

from random import Random

from learnetcd import Cluster, TinyCluster


def faulty_run(seed: int, *, is_tiny: bool = False) -> Cluster | TinyCluster:
    """Write x=1 to x=4, most of them just before or after a fault."""
    random = Random(seed)
    cluster = TinyCluster(seed=seed) if is_tiny else Cluster(random.choice([3, 3, 5]), seed=seed)
    cluster.wait_for_leader()
    cluster.run(ms=100)
    for value in "1234":
        if random.random() < 0.3:
            add_fault(cluster, random)
        write(cluster, random, value)
        for _ in range(random.randrange(8)):
            cluster.step()
        if random.random() < 0.6:
            add_fault(cluster, random)
        cluster.run(ms=random.choice([5, 100, 2500, 2500]))
        if random.random() < 0.5:
            repair(cluster)
    if random.random() < 0.8:
        repair(cluster)
    cluster.run(ms=random.choice([3000, 8000]))
    return cluster


def write(cluster, random, value):
    running = [member for member in cluster.members if member.role != "down"]
    if isinstance(cluster, Cluster) and running and random.random() < 0.4:
        random.choice(running).put("x", value, wait=False)
        return
    if not cluster.leader:
        repair(cluster)
        cluster.wait_for_leader()
    cluster.put("x", value, wait=False)


def add_fault(cluster, random):
    victim = random.choice([cluster.leader, cluster.leader, None]) or random.choice(cluster.members)
    match random.choice(["crash", "crash", "isolate", "isolate", "drop"]):
        case "crash" if victim.role != "down":
            victim.crash()
        case "drop" if cluster.messages:
            random.choice(cluster.messages).drop()
        case _:
            cluster.isolate(victim)


def repair(cluster):
    cluster.heal()
    for member in cluster.members:
        if member.role == "down":
            member.restart()


def busy_run(seed: int) -> Cluster:
    """Series of writes and rival transactions, with slow links, faults and snapshots."""
    random = Random(seed)
    cluster = Cluster(random.choice([3, 3, 5]), seed=seed, snapshot_entries=6, keep_entries=2)
    cluster.put("x", "0")
    for turn in "abc":
        sender, receiver = random.sample(cluster.members, 2)
        cluster.act(f"delay {sender}>{receiver} {random.choice([200, 400, 1500])}")
        if random.random() < 0.6:
            add_fault(cluster, random)
        member = random.choice([sender, cluster.leader or sender])
        pause_ms = random.choice([0, 40, 40])
        for number in range(random.choice([1, 2, 7])):
            member.put("x", f"{turn}{number}", wait=False)
            cluster.run(ms=pause_ms)
        for rival in "AB":
            member.compare_and_swap("x", f"{turn}{number}", turn + rival, wait=False)
        cluster.run(ms=random.choice([300, 2500]))
        repair(cluster)
        cluster.run(ms=random.choice([0, 500]))
    return cluster
