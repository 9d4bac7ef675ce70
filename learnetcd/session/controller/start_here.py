"""The starting point: five introductory scenes, in order, each with a summary.

    first-leader    A timer runs out, and two of three votes make a leader.

They take a newcomer from the first election to Raft's most surprising rule. The `S` key lists all
other scenes by topic.
"""

from __future__ import annotations

START_HERE = {
    "first-leader": "A timer runs out, and two of three votes make a leader.",
    "one-write": "A client writes a key. It is done when two disks have it.",
    "split": "All three ask for votes at once, and the term has no leader.",
    "cut-leader": "A leader is cut off, and goes on believing that it leads.",
    "fig8": "An entry is on two of three disks, and is lost all the same.",
}
"""Maps each scene to a summary of what it shows."""
