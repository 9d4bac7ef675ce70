"""Commands for simulated runs: run a scene, replay a recording, export a picture."""

from argparse import ArgumentParser

from learnetcd.cli.commands.row import Command, add_cluster_options, add_show_secrets_option


def add_narrate_option(parser: ArgumentParser) -> None:
    """Add the switch that prints a sentence for each step."""
    parser.add_argument("--narrate", action="store_true", help="explain each step in a sentence")


def add_simulate_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd simulate`."""
    parser.add_argument("scene", metavar="SCENE", help="a scene name or a scene file")
    add_cluster_options(parser)
    add_narrate_option(parser)
    parser.add_argument("--record", metavar="FILE", help="write a recording of the run to FILE")
    parser.add_argument(
        "--refresh",
        action="store_true",
        help="update the quoted sentences (| lines) in your scene file to the current wording",
    )


def add_replay_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd replay`."""
    parser.add_argument(
        "recording",
        metavar="PATH",
        help="a recording, a share code (LE1-...), or etcd's data directory, WAL or snapshot",
    )
    add_narrate_option(parser)
    parser.add_argument(
        "--show-keys",
        action="store_true",
        help="etcd's files: show the names of keys, users and roles",
    )
    add_show_secrets_option(parser)


def add_export_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd export`."""
    parser.add_argument(
        "recording", metavar="RECORDING", help="a recording, or a share code (LE1-...)"
    )
    parser.add_argument(
        "--format",
        dest="form",
        default="svg",
        metavar="FORMAT",
        help="svg, animation (an animated SVG), html (a page with the player), text, dot, "
        "cast (asciinema) or shiviz (default: svg)",
    )
    parser.add_argument(
        "--picture",
        default="",
        metavar="NAME",
        help="space-time, now, disks, causes, operations, roles or quorums (default: space-time)",
    )
    parser.add_argument("--from", dest="first", type=int, metavar="N", help="the first step")
    parser.add_argument("--to", dest="last", type=int, metavar="M", help="the last step")
    parser.add_argument(
        "--of",
        default="",
        metavar="EVENT",
        help="causes: a step number, or part of its sentence; operations: a key",
    )
    parser.add_argument(
        "--axis",
        default="logical",
        metavar="AXIS",
        help="space-time: logical (captioned steps; the default) or real (all messages, to scale)",
    )
    parser.add_argument(
        "--light", action="store_true", help="cast, html: dark text on a light background"
    )
    add_show_secrets_option(parser)
    parser.add_argument("-o", dest="output", metavar="FILE", help="write to FILE instead of stdout")


RUNS = (
    Command(
        name="simulate",
        summary="run a scene and print what happened",
        description="""\
Runs a scene and prints what happened. A scene is a short text file with a claim and the
commands that demonstrate it. The same scene and seed give identical output on every
machine.
""",
        examples="""\
  learnetcd simulate cut-leader              the commands and their results
  learnetcd simulate cut-leader --narrate    explain each step
  learnetcd simulate cut-leader --record run.recording
  learnetcd simulate my-scene.txt            run your own scene
""",
        handler="learnetcd.cli.simulate:run_simulate",
        cpu_intensive=True,
        add_options=add_simulate_options,
    ),
    Command(
        name="replay",
        summary="replay a recording, or describe etcd's data files",
        description="""\
Replays a recording. A recording lists only the simulator's steps (this message arrived,
that timer fired, this disk was synced), which determine everything else. A colleague who
replays it therefore sees exactly the same run. If the file is truncated, or this version
behaves differently, the replay stops at that step.

Given a real data directory, a WAL (folder or file) or a snapshot (.db or .snap), it
describes the terms, membership changes, commit index, largest and busiest keys, and any
damage. It never writes to or locks those files, so etcd may be running. The exit code
is 1 for damage other than a torn write.
""",
        examples="""\
  learnetcd replay run.recording             replay it and print the result
  learnetcd replay run.recording --narrate   explain each step
  learnetcd tui --recording run.recording    step through it instead
  learnetcd replay /var/lib/etcd             describe a member's data directory
  learnetcd replay backup.db                 verify and describe a saved snapshot
""",
        handler="learnetcd.cli.simulate:run_replay",
        cpu_intensive=True,
        add_options=add_replay_options,
    ),
    Command(
        name="export",
        summary="export a recording as a diagram, an animation or a log",
        description="""\
Draws a recorded run: the messages between members, the causes of one event, or the
state of the cluster at one step. The output is SVG for a web page, text for a terminal
or a screen reader, DOT for Graphviz, a screencast (asciinema), or a log with vector
clocks (ShiViz). The same run always gives the same output.
""",
        examples="""\
  learnetcd export run.recording --from 1 --to 40 -o election.svg
  learnetcd export run.recording --format html -o run.html  the player, for slides
  learnetcd export run.recording --format text  the same as text
  learnetcd export run.recording --picture causes --of "becomes the leader" -o why.svg
  learnetcd export run.recording --picture operations --of x    is it linearizable?
  learnetcd export run.recording --picture now --to 75 -o step75.svg
  learnetcd export run.recording --format cast -o run.cast  then: asciinema play run.cast
  learnetcd export LE1-eNpV... --format shiviz  from a share code
""",
        handler="learnetcd_tui.export:run",
        add_options=add_export_options,
    ),
)
