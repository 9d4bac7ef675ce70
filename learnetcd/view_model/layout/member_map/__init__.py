"""The map of a member: where each part of Inside's board goes.

    .- You ---.             .- inside S1 (leader) -----------------.
    | put x=1 |-[1 receive]>|              HTTP server             |
    | OK      |<[6 respond]-|      | [2 append]              ^     |
    .- S2 ----.---ack------>|      v                         |     |
    | log 1-2 |<--entry-+---|    Raft [4 commit] -[5 apply]-> store|
    '---------'         |   |- - - | [3 fsync] -  - - - - - -|- - -|
    .- S3 ----.         |   |      v                         v     |
    | log 1-2 |<--entry-'   |     WAL                     snapshot |

Each part in memory is above its copy on disk, and a wire only joins neighbors, so none cross. No
frame moves from beat to beat. There is one plan, in a terminal's cells, which images only scale.

Modules, in reading order: `formats`, `wires`, `places`, `words`, `plan`.
"""
