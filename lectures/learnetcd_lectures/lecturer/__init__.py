"""What a lecturer does, whether in the terminal or on a page. Nothing here uses Textual.

    a key in the terminal ---> keys ---> Presenter ---> Presentation
    a key or a click on a page -------->     +--------> Publisher ---> the record and the pages

Modules, in reading order: `presenter` `keys` `playback` `publisher` `projector` `scene_boards`
`cues` `projector_window` `notes_mode` `resuming`.
"""
