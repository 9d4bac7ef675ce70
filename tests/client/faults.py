"""Members of a simulated cluster, and links to them, that come and go by chance."""

import trio


def inject_random_fault(cluster, transport, rng):
    """Crash a member if all run, restart a dead one, cut or heal a link, or do nothing."""
    victim = rng.choice(cluster.members)
    match rng.randrange(6):
        case 0 if all(member.running for member in cluster):
            victim.crash()
        case 1 if victim.crashed:
            victim.restart()
        case 2:
            cluster.cut(transport.name, victim)
        case 3:
            cluster.heal(transport.name, victim)


async def heal_all(cluster):
    """Let all members run and reach each other and the client, and wait until one leads."""
    for member in cluster:
        if member.crashed:
            member.restart()
    cluster.heal()
    await trio.sleep(10)


class SilentBody:
    """The body of a response whose connection fell silent after the head."""

    async def read_chunk(self):
        await trio.sleep_forever()

    def send_eof(self):
        pass
