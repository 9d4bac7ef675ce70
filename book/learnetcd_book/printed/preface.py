"""The book's preface: its readers, its parts, a key to its pictures, and how to install."""

from learnetcd_book.printed.markup import blocks, call
from learnetcd_lessons.content.course import LAB_CHAPTER, LAB_TIME, NUMERALS, ROUTES, Route

INTRODUCTION = """\
This book explains how etcd keeps its data safe while machines crash and networks fail. It is for
students, for engineers who operate etcd or Kubernetes, and for their teachers. You should be able
to read Python, but you need no knowledge of distributed systems. The answers to the quizzes and
predictions are at the back, with hints and most solutions for the other exercises. Those need a
computer. Where the text builds on an exercise, it prints *our solution* right after it.

The book comes with learnetcd, an implementation of etcd in Python, and most figures come from a
run of it. Its *full edition* is compatible with etcd 3.4, and can run in a simulator or as real
processes. The text says where etcd 3.5 to 3.7 differ. The recipes are tested on etcd 3.4 and 3.5,
and part V follows the source of 3.7.
"""

ROUTES_TEXT = """\
## The five parts

Chapter 0, “etcd in one hour”, follows one Kubernetes object through etcd. If you have only an hour,
read that. Chapter 0a has the commands for running etcd yourself. The
course itself begins with part I. After that, read on in order, or choose: the first page of each
part says what it needs. Part I ends with chapter 15, on leases, and its five *build-alongs*,
chapters 3a, 6a, 8a, 12a and 15a, build a small etcd of your own, test it, and run Kubernetes on it.

| part | chapters | with the exercises |
|---|---|---|
{rows}
"""

INSTALLING = """\
## Running the examples

Listings have a gray background. Those with a `$` are sessions in a terminal, and those with a file
name above them are excerpts of learnetcd. Other Python code is a *cell*, which can use the names
that its chapter has defined so far. Its output follows in a frame. In a cell, `lesson.my_cluster()`
is your own etcd; here, it runs our solutions. A `↪` continues a line that is too long for the page.

To run the examples, you need Python 3.14 or newer, and a clone of the repository with which this
book is distributed. There, `make lab` installs learnetcd, and opens these chapters in JupyterLab.
To work in a terminal:

```
pipx install '.[lab]'
learnetcd lesson start raft
cd raft
```

Run this book's commands in that *lessons folder*, which has a file for each exercise. Write your
answer there, and check it with the command below the exercise. Some answers are commands for the
simulator, such as `crash S1`; `learnetcd lesson commands` lists them all. `learnetcd lesson 3`
opens chapter 3 in the terminal interface, or *TUI*. There, you can type those commands, play the
whole run behind each figure, and repair each incident yourself.
"""

PICTURES = """\
## How to read the pictures

Most figures tell a story in numbered steps, from the top down, with each step drawn beside its
caption. The shaded step makes the figure's point, and a key at the foot explains its symbols. A
figure often answers the quiz above it, so choose your answer before you look.

A story about who tells whom what is a *sequence diagram*:
"""

KEY = """\
Each member and each named client has a vertical line. An arrow is a message, which starts at its
dot, and a box is something that happens inside a member. A count such as “2 of 3” says how many of
the voting members agreed, including the one that counts.

On each line, boxes and arrowheads are in the order of the run, but distances are not to scale. An
arrow slants or bends where its time on the way matters; a level one may have left earlier than it
seems to. In particular, a leader sends an entry *while* it saves it, although the arrows begin
below that box. The diagrams leave out most heartbeats, including lost ones, and other messages that
the story does not need.

A story about stored state has a *panel* for each step. A panel has a row for each log, key or part
of a member, and a card for each client, with what that client last learned. Red marks what is lost
or stale, and a black label is an error or a failed comparison. Rows that a step has not changed may
be left out. A line in italics gives the members' roles when they change.

A picture that a listing draws shows a single moment. Where it has circles, those are the members,
and the leader wears a crown. An arc is what is left of an election timer, and a label on a link is
a message. Each row of boxes is a log. An entry is hollow until it is on disk, and blue until that
member knows that it is committed. Then it is green, and the member applies it to its store.
What the moment is about has a heavy outline.
"""


def preface(example: str) -> str:
    """Return the preface. `example` is the picture above its key."""
    routes = ROUTES_TEXT.format(rows="\n".join(map(_row, ROUTES)))
    text = blocks("\n".join([INTRODUCTION, routes, INSTALLING]))
    key = blocks(PICTURES) + example + blocks(KEY)
    return call("preface", f"{text}#pagebreak()\n{key}")


def _row(route: Route) -> str:
    chapters = route.spans
    if len(route.pages()) > len(route.numbers):
        chapters += ", and the build-alongs"
    time = LAB_TIME if LAB_CHAPTER in route.numbers else route.time
    return f"| {NUMERALS[route]}. {route.title} | {chapters} | {time} |"
