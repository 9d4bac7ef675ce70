"""The simulator: a whole cluster in one process, with the caller deciding what happens next.

The members run the same code that serves real clients, but their network, disks and clocks are
plain values, and time is just a number. A program can therefore stop a cluster between any two
events, replay it, try a different outcome, and inspect it without disturbing it.

    world = World(Setup(members=(1, 2, 3), seed=7))
    world.decide(Campaign(2))                   # S2 starts an election
    world.decide(world.next_decision())         # whatever is due next: here, S2's sync completes
    print(world.now, world.choices())

| package | contents |
|---|---|
| `decisions` | everything that can happen next |
| `disks` | simulated disks and their faults |
| `server` | the path of every request: admission, and forwarding to the leader |
| `programs` | the faults and writes of a program's named clients |
| `invariants` | what must hold after every step |
| `histories` | client histories and the linearizability checker |
| `kubernetes` | a small apiserver and its controllers |
| `incidents` | what the goals of an incident ask of a cluster |
| `log_tables` | runs that start from a table of logs; who can win, and what can be lost |
| `language` | typed commands, conditions and scene files |

Modules, in reading order: `request_syntax`, `setup`, `network`, `machine`, `clients`, `load`,
`world`, `transitions`, `interventions`, `environment`, `defaults`,
`schedule`, `world_queries`, `digest`, `timeline`,
`step_sizes`, `class_vote`, `recording`, `share`, `plaintext_secrets`, `live_recorder`,
`formatting`, `statelines`, `sentences`, `calls`, `gateway`.
"""
