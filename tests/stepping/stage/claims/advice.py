"""Follows a caption's advice on a copy of the run."""

from learnetcd.stepping.simulator import decisions


def can_follow(record, advice):
    """Whether what follows "Try" is accepted, and has an effect."""
    try:
        return _follow(record.fork(), advice)
    except decisions.ImpossibleDecisionError:
        return False


def _follow(future, advice):
    world = future.world
    match advice.replace("'s", "").split():
        case ["healing", "the", "network"]:
            return bool(world.cuts)
        case ["partitioning", "the", "network"]:
            return len(world.alive_ids) > 1
        case ["crashing", "the", "leader"]:
            return bool(future.leaders())
        case ["writing", "a", "key"]:
            probes = [future.write(leader) for leader in future.leaders()]
            return any(probe in world.clients for probe in probes)
        case ["removing", name]:
            member = int(name.removeprefix("S"))
            rafts = [world.member(leader).raft for leader in future.leaders()]
            return future.has_quorum() and any(member in one.configuration.members for one in rafts)
        case [verb, name, *_]:
            member = int(name.strip("S,"))
            steps = {
                "starting": [decisions.StartMember(member)],
                "restarting": [decisions.Restart(member)],
                "resuming": [decisions.Resume(member)],
                "repairing": [decisions.FailDisk(member, "sound"), decisions.Restart(member)],
            }
            for decision in steps[verb]:
                future.decide(decision)
            return world.alive(member)
