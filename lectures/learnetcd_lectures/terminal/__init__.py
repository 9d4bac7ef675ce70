"""The lecture and its notes in a terminal.

Modules, in reading order: `slides` `notes` (the words); `page` (their widget); `view` (what the
lecture's terminal shows); `app` (its input); `notes_app` (the notes in a second terminal).
"""
