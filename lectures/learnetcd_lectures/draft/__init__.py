"""The parts from which `chapter_lecture` drafts a lecture.

| module | contents |
|---|---|
| `excerpts` | a card's points and the speaker's notes, from a chapter's paragraphs |
| `blocks` | a chapter as cards, figures, quizzes and scenes, each with its duration |
| `selection` | the blocks that fit in the time |
| `figure_copies` | gives a saved draft its own copies of the figures |
"""
