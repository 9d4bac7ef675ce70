"""The simulator: a whole cluster in one process, in which the caller decides what happens.

The members are the real ones: the code that serves clients runs here, on a network, disks and
clocks that are plain values. Time is a number. So a program can stop a cluster between any two
events, run it again, run it differently, and inspect it without disturbing it.

    world = World(Setup(members=(1, 2, 3), seed=7))
    world.decide(Campaign(2))                   # S2 stands for election
    world.decide(world.next_decision())         # whatever is due next: here, S2's disk is done
    print(world.now, world.choices())

| package | contents |
|---|---|
| `decisions` | everything that can happen next |
| `disks` | simulated disks and their faults |
| `invariants` | what must hold after every step |
| `histories` | client histories and the linearizability checker |
| `language` | typed commands, conditions and scene files |

Modules, in reading order: `request_words`, `setup`, `network`, `machine`, `clients`, `world`,
`transitions`, `interventions`, `schedule`, `world_queries`, `digest`, `timeline`, `grains`,
`class_vote`, `recording`, `share`, `plaintext_secrets`, `live_recorder`, `words`, `statelines`,
`sentences`.
"""
