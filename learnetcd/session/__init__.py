"""The session: one cluster that a user steps, breaks, rewinds and questions, behind every view.

    from learnetcd.session.session import Grain, Session, Subject

    session = Session.open("first-leader")
    session.forward(Grain.CHANGE)                    # S2's timer fires: it stands for election
    session.run_until("S2 leads")
    print(session.state_lines()[1])                  # S2 L t1 v2 c0 []
    print(session.why(Subject.role(2)).title)        # S2 leads term 1.

The screens, the notebooks, the lessons and the book show clusters in many ways. None of them has a
cluster of its own, and none computes anything about Raft: they ask a `Session`. Below it lies a
simulated `World`, and the session adds three things: the user's place in the run (with undo), the
story of the run in words (with answers to *why*), and pictures that mark what changed.

The same scene, seed and acts give the same pictures and the same sentences on every machine.

| package | contents |
|---|---|
| `views` | what a screen can show, as plain values |
| `build_views` | how those values are computed from a run |
| `explain` | answers to *why* |
| `stage` | a run as beats: one picture and one caption at a time |
| `figures` | pictures of a run |
| `controller` | the keys and commands that all screens share |
| `real` | sessions over real servers |
| `student_code` | a learner's own Raft in place of ours |

Modules, in reading order: `run_tree`, `navigation`, `actions`, `branching`, `queries`, `session`,
`changes`, `next_steps`, `predictions`, `reads`, `spans`, `client_histories`, `comparing`,
`class_votes`, `watch_expression`, `command_lines`, `sources`, `symbols`, `lock`.
"""
