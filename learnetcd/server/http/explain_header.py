"""Explaining: the answer to a request also says what the request made this member do.

    PUT /v2/keys/msg HTTP/1.1              HTTP/1.1 201 Created
    X-Learnetcd-Explain: yes               X-Learnetcd-Trace: [{"kind":"RequestReceived",...}, ...]
    ...                                    X-Etcd-Index: 9 ...

`learnetcd ctl --explain` sends this header. The story comes back in a header of the same answer. So
the server keeps nothing for later, two clients can't get each other's story, and a client learns
only about its own request: it needs no flag of the server and no special right, and works from any
machine. Other servers, such as a real etcd, ignore the header.

A call of the v3 API may ask the member more than one thing, as a lock does. Then its story has all
of them. Only calls with one answer have a story, because it must be there before the answer's head.

While such a request is under way, the server listens to the member's trace; that costs as much as
two ordinary requests. At most a few stories are collected at a time: beyond that, the oldest one
ends early.

Left out: what other members did because of the request, for each member knows its own part only.
And watches, which may wait for days.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import chain

from learnetcd.core.member.request import Answer, Request
from learnetcd.etcd.api.http import Headers, HttpRequest, Result, SlowWork, Submission
from learnetcd.etcd.api.story import Story
from learnetcd.etcd.api.trace_json import as_json
from learnetcd.server import journal
from learnetcd.server.observe.trace_fanout import TraceFanout

REQUEST_HEADER, ANSWER_HEADER = "x-learnetcd-explain", "X-Learnetcd-Trace"

MOST_STORIES = 16
"""The number of stories at a time."""
MOST_CHARACTERS = 32_000
"""The length of a story: HTTP clients refuse headers of more than twice that."""
PARTS = ("kind", "sentence", "citation", "source")
"""The fields of an event that are sent."""


class Explaining:
    """The API, with a story for requests that ask for one."""

    def __init__(self, handle: Callable[[HttpRequest], Result], listening: TraceFanout) -> None:
        """Answer by `handle`; listen to the trace while a story is collected."""
        self._handle = handle
        self._listening = listening
        self._stories: list[Story] = []
        """Unfinished stories, the oldest first."""

    def handle(self, request: HttpRequest) -> Result:
        """Answer a request."""
        result = self._handle(request)
        return self._with_story(result) if REQUEST_HEADER in request.headers else result

    def _with_story(self, result: Result) -> Result:
        if isinstance(result, SlowWork):  # the password is checked first
            work = result.work
            return SlowWork(lambda: partial(self._with_story_of, work()))
        if not isinstance(result, Submission) or result.notice:
            return result
        return self._explained(result)

    def _with_story_of(self, then: Callable[[], Result]) -> Result:
        return self._with_story(then())

    def _explained(self, submission: Submission) -> Submission:
        story = self.begin(submission.request)

        def respond(answer: Answer) -> Result:
            return submission.respond(answer).plus(self.header([story]))

        return replace(submission, respond=respond)

    def begin(self, request: Request) -> Story:
        """Collect the story of a request that the member is about to get."""
        while len(self._stories) >= MOST_STORIES:
            self._end(self._stories[0])  # its client may be gone
        story = Story(request)
        self._stories.append(story)
        self._listening.add(story.hear)
        return story

    def header(self, stories: Sequence[Story]) -> Headers:
        """End these stories, and tell them, in one line of ASCII."""
        for story in stories:
            self._end(story)
        try:
            return ((ANSWER_HEADER, f"[{','.join(events_of(stories))}]"),)
        except Exception as mistake:  # a bug of ours: the request itself is done
            journal.error("a request can't be explained", reason=repr(mistake))
            return ()

    def _end(self, story: Story) -> None:
        self._listening.remove(story.hear)
        if story in self._stories:
            self._stories.remove(story)


def events_of(stories: Iterable[Story]) -> Iterator[str]:
    """The events of stories as JSON, as many as there is room for."""
    room = MOST_CHARACTERS
    for heard in chain.from_iterable(story.events() for story in stories):
        event = as_json(heard)
        text = json.dumps({part: event[part] for part in PARTS})
        room -= len(text)
        if room < 0:
            return
        yield text
