"""A method's film points at the faulty line, and its diagram ends where its members do."""

from learnetcd_lessons.content.chapter import exercise_by_id, parse_id
from learnetcd_lessons.grading.methods.check import find_mistake

POLL = """\
from learnetcd.tiny.v3.api import COMPACTED, RequestError
def poll(self):
    start = self.next_revision
    if start < self.store.compact_revision:
        raise RequestError(COMPACTED)
    self.next_revision = self.store.revision + 1
    changes = [each for each in self.store.history if each.kv.mod_revision >= start]
    return [each for each in changes if each.kv.key in self.request.keys]
"""
PICKY_VOTER = """\
from learnetcd.tiny.raft import RequestVoteReply
def handle_vote_request(self, candidate, request):
    self.send(candidate, RequestVoteReply(False))
"""


def film(tmp_path, name, text):
    _, exercise = exercise_by_id(parse_id(name))
    path = tmp_path / "mine.py"
    path.write_text(text)
    return find_mistake(exercise, path).beats


def test_the_line_that_moves_a_watcher_back_is_marked(tmp_path):
    (beat,) = (beat for beat in film(tmp_path, "poll", POLL) if beat.label)
    (line,) = (line for line in beat.code.lines if line.is_decisive)
    assert "self.next_revision = " in line.text


def test_a_long_stall_ends_in_the_terms_that_its_members_show(tmp_path):
    last = film(tmp_path, "vote", PICKY_VOTER)[-1]
    terms = {str(member.term) for member in last.after.members}
    assert {change.object for change in last.occurrences} == terms
