"""A mistake in a method of the v3 store gets the reason that fits it."""

import pytest

from learnetcd.tiny.v3.api import Compact, Keys, Put, Watch
from learnetcd.tiny.v3.store import Store
from learnetcd.tiny.v3.watch import Watcher
from learnetcd_lessons.content import definitions
from learnetcd_lessons.grading import my_etcd
from learnetcd_lessons.grading.methods.check import find_mistake

METHODS = {each.function: each for each in my_etcd.methods().values() if each.is_v3}
COUNT = "if len(self.history) > start:"
PERFORM = "[self.perform(operation) for operation in branch]"
MOVE = "max(since, self.store.revision + 1)"
DELETE = "self.history.append(Event(KeyValue(old.key, mod_revision=self.revision), old))"
KEPT = "sorted(older, key=lambda event: event.kv.mod_revision) + newer"
AT_REVISION = "[e for e in newer if e.kv.mod_revision == revision]"
LATER = "[e for e in newer if e.kv.mod_revision > revision]"
AT_REVISION_FIRST = f"{AT_REVISION} + older + {LATER}"
BY_KEY = f"sorted(older + {AT_REVISION}, key=lambda e: e.kv.key) + {LATER}"

MISTAKES = [
    ("range", "latest[key].version", "latest[key].value", "empty value"),
    ("range", "revision > self.revision", "revision >= self.revision", "not in the future"),
    ("range", "request.limit or None", "request.limit", "limit of 0"),
    ("range", "0 < request.revision < self.c", "request.revision < self.c", "never compacted"),
    ("range", "< self.compact_revision", "<= self.compact_revision", "can still be read"),
    ("range", "0 < request.revision < event", "request.revision < event", "0 means now"),
    ("range", "< event.kv.mod_revision", "<= event.kv.mod_revision", "At revision 2, a@2"),
    ("range", "sorted(latest)", "sorted(latest, key=str.lower)", "byte by byte"),
    ("range", "in request.keys", "in request.keys or event.kv.key.startswith(request.keys.start)",
     "only the requested keys"),
    ("range", " if latest[key].version", "", "is a tombstone"),
    ("txn", COUNT, "if True:", "creates no revision"),
    ("txn", "+= 1", "+= len(self.history) - start", "by one"),
    ("txn", PERFORM, "[(self.perform(op), setattr(self, 'revision', self.revision + (at < len("
     "branch) - 1)))[0] for at, op in enumerate(branch)]", "share one revision"),
    ("txn", "all(", "any(", "without conditions succeeds"),
    ("txn", "if succeeded else", "if not succeeded else", "Yours changes []"),
    ("txn", "succeeded, results)", "succeeded)", "one result for each"),
    ("txn", "succeeded, results)", "True, results)", "reports the opposite"),
    ("txn", "del self.history[start:]", "pass", "undo"),
    ("txn", "del self.history[start:]", "del self.history[max(start, len(self.history) - 1) :]",
     "undo"),
    ("txn", "start = len(self.history)", "start = len(self.history); self.revision += 1",
     "belong to revision 2. Yours writes a@3"),
    ("poll", "return [event for", "return [Event(event.kv) for", "`previous` of a@3 is a@2"),
    ("poll", MOVE, "self.store.revision + 1", "starts at revision 3, which the store had not"),
    ("poll", MOVE, "max([since] + [e.kv.mod_revision + 1 for e in self.store.history[-1:]])",
     "left `next_revision` at 1"),
    ("poll", "if since <", "if (self.request.start_revision or since) <", "has all of those"),
    ("poll", "if since <", "if self.request.start_revision <", "has all of those"),
    ("poll", "if since <", "if since <=", "has all of those"),
    ("poll", "in keys]", "in keys and event.kv.version]", "A delete is an event"),
    ("poll", " if event.kv.key in keys", "", "its own keys"),
    ("poll", MOVE, "since", "left `next_revision` at 2"),
    ("poll", MOVE, "max(since, self.store.revision + 2)", "No revision may be skipped"),
    ("compact", "self.compact_revision = revision", "pass", "Set `compact_revision`"),
    ("compact", "revision <= self", "revision < self", "is an error: COMPACTED"),
    ("compact", " if kv.mod_revision < revision", "", "each change once"),
    ("compact", KEPT, BY_KEY, "puts a@2 before b@2. A watch"),
    ("compact", KEPT, f"older + {AT_REVISION}[::-1] + {LATER}", "in which they were made"),
    ("revoke", "kv.lease == lease.id", "kv.lease", "also deletes a (lease 7)"),
    ("revoke", DELETE, "self.delete(Delete(Keys(old.key)), self.revision)", "(no lease)"),
    ("revoke", "in kvs:", "in kvs[::-1]:", "order of the names"),
    ("revoke", "self.revision += 1", "pass", "one new revision"),
]  # fmt: skip


def mistake_in(name, old, new, folder):
    exercise = METHODS[name]
    text = definitions.source_text(exercise.module, exercise.qualified_name)
    assert text.count(old) == 1
    (folder / "answer.py").write_text(text.replace(old, new), "utf-8")
    return find_mistake(exercise, folder / "answer.py")


@pytest.mark.parametrize(("name", "old", "new", "reason"), MISTAKES)
def test_the_reason_fits_the_mistake(name, old, new, reason, tmp_path):
    assert reason in mistake_in(name, old, new, tmp_path).text.split("\n\n")[-1]


@pytest.mark.parametrize("kept", ["older + newer", "older[::-1] + newer", AT_REVISION_FIRST])
def test_the_history_must_stay_oldest_first(kept, tmp_path):
    assert "must stay oldest first" in mistake_in("compact", KEPT, kept, tmp_path).text


def test_a_film_draws_a_version_from_beyond_the_stores_revision(tmp_path):
    body = "results = [self.perform(operation) for operation in branch]"
    early = f"self.revision += 1; {body}; self.revision -= 1"
    *_, yours, etcds = (beat.board for beat in mistake_in("txn", body, early, tmp_path).beats)
    assert (yours.columns[-1], etcds.columns[-1]) == ("3", "2")


def test_a_watch_misses_a_change_that_stands_before_an_older_one():
    store = Store()
    store.apply(Put("b", "1"))
    store.apply(Put("a", "1"))
    store.apply(Compact(3))
    assert [event.kv.key for event in Watcher(Watch(Keys(), 3), store).poll()] == ["a"]
    store.history.reverse()
    assert Watcher(Watch(Keys(), 3), store).poll() == []


def test_a_difference_that_fits_no_rule_has_no_reason(tmp_path):
    mistake = mistake_in("txn", "succeeded, results)", "succeeded, results[::-1])", tmp_path)
    assert mistake.text.split("\n")[-1].strip().startswith("yours:")
    assert mistake.difference.expected.outcome.response.results[-1].count == 1
    assert mistake.difference.found.outcome.response.results[-1].count == 0
