"""The starting point: five introductory scenes, in order, each with a summary.

    first-leader    A timer expires, and two of three votes elect a leader.

They take a newcomer from the first election to Raft's most surprising rule. The `S` key lists all
other scenes by topic.
"""

START_HERE = {
    "first-leader": "A timer expires, and two of three votes elect a leader.",
    "one-write": "A client writes a key, which commits once it is on two disks.",
    "split": "All three request votes at once, so the term has no leader.",
    "cut-leader": "A leader is cut off, but still believes that it is the leader.",
    "fig8": "An entry is on two of three disks, and is still overwritten.",
}
"""Maps each scene to a summary of what it shows."""
