"""What the course must know to read the folders, sheets and certificates of earlier releases.

Modules, in reading order: `first_edition`, `second_edition`, `retired_exercises`,
`retired_questions`, `retired_scenes`, `sheets`, `released_stubs`, `tiny_texts`, `shipped_scenes`,
`changed_tests`, `earlier_runs`.
"""
