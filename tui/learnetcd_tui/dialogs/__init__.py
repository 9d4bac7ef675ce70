"""Dialogs: the lists, texts and editors that open in front of the screen.

A dialog only returns what the user chose. `Dialogs` opens it, and then tells the application.

Modules, in reading order: `dialog`, `picker`, `list_dialog`, `text_dialog`, `dialogs`; then
one for each subject: `menu`, `course`, `glossary`, `comparison`, `table`, `help`, `output`.
"""
