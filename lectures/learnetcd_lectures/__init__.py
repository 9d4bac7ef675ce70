"""The lectures: a class votes on what a cluster does next, and sees what it believed.

    lectures/election.txt ---> rehearsal ---> presentation ---> Room ---> the students' pages
                                                   |      <--- counts <---
                                                   +---> record ---> the lecturer's notes
                                                   +---> recordings of the run, with the answers

A lecture is a text file, and holds no right answers: the run decides. The presenter's screen is the
one of `learnetcd tui`, with slides over it. Students answer on their phones:

    with serving(room, "192.168.1.23", 8000) as address:     the server has a thread of its own
        qr_code(address, is_dark=True)                       lines of text, for the students' phones
        lecturers_address(room, address)                     the page with the notes and the counts

| about | pages, in reading order |
|---|---|
| a lecture | `lecture` `rehearsal` `chapter_lecture` `catalogue` |
| the room | `room` `room_picture` `room_files` `room_server` `qr_code` `measure` |
| a class | `class_record` `recorded` `presentation` `comparison` |
| the screens | `big_type` `slides` `projector` `presenter` `notes` |
| the command | `command` |
"""

import learnetcd  # noqa: F401  # installs the finder for this package's old module paths
