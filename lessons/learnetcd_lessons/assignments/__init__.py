"""Assignments: hand out exercises for credit, and grade what a class submits.

    hw1.toml --handout--> a folder for each student
    what comes back --submission--> a copy --runner--> verdicts --scoring--> points --results--> CSV

Modules, in reading order: `assignment`, `roster_table`, `roster`, `predictions`, `handout`,
`student_check`, `services`, `unpacking`, `sender`, `submission`, `packages`, `sandbox`,
`originality`, `submission_process`, `runner`, `scoring`, `results`.
"""
