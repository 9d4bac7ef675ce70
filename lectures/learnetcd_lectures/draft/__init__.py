"""The steps by which a chapter becomes the draft of a lecture.

| topic | modules, in reading order |
|---|---|
| points and notes, from paragraphs | `excerpts` |
| cards, quizzes and scenes, and which of them fit in the time | `blocks` `selection` |
| a saved draft's own figures | `figure_copies` |
"""
