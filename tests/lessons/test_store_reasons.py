"""A store's mistake gets a reason that follows from the difference, and a picture that marks it."""

import pytest

from learnetcd.util.edits import write_released
from learnetcd_lessons.grading import my_etcd
from learnetcd_lessons.grading.methods.store import find_mistake

EXERCISES = {each.function: each for each in my_etcd.methods().values() if each.is_store}
RERAISE = "            raise\n"
BRANCH = "start = len(self.history)\n"
START = "bisect_left(self.store.history, since, key=lambda event: event.kv.mod_revision)"
EVENTS = "if event.kv.key in keys]"
LIMIT = "found[: request.limit or None]"
SORTED = "for key in sorted(latest) if"
LEASE = "lease = self.find_lease(request.id)"


@pytest.fixture
def mistake_of(tmp_path):
    def find(method, old, new):
        write_released(tmp_path)
        path = tmp_path.resolve() / f"{EXERCISES[method].module}.py"
        text = path.read_text("utf-8")
        assert text.count(old) == 1
        path.write_text(text.replace(old, new), "utf-8")
        return find_mistake(EXERCISES[method], path)

    return find


@pytest.mark.parametrize(
    ("method", "old", "new", "said", "unsaid"),
    [
        ("txn", RERAISE, "            raise RequestError\n", "without a message", "yours: ok"),
        ("txn", RERAISE, "            raise RequestError('ok')\n", "unchanged", "yours: ok"),
        (
            "txn",
            BRANCH,
            f"{BRANCH}        if not succeeded: raise RequestError\n",
            "A false condition is not an error",
            "yours: ok",
        ),
        ("poll", START, "max(0, since - 2)", "Without the compaction", "A delete"),
        ("poll", EVENTS, f"{EVENTS[:-1]} and event.kv.version]", "A delete", "compaction"),
        ("poll", "history, since,", "history, since + 1,", "including that revision", "A delete"),
        ("poll", EVENTS, f"{EVENTS}[-1:]", "Yours omits b@3", "including"),
        (
            "range",
            LIMIT,
            "[kv for kv in found if kv.key in list(latest)[: request.limit or None]]",
            "once they are sorted",
            "latest version",
        ),
        (
            "range",
            LIMIT,
            "[kv for kv in found if kv.key in sorted(latest)[: request.limit or None]]",
            "keys that exist",
            "latest version",
        ),
        (
            "revoke",
            LEASE,
            f"if request.id not in self.leases: raise RequestError\n        {LEASE}",
            "LEASE_NOT_FOUND",
            "yours: ok",
        ),
    ],
)
def test_a_reason_fits_the_mistake(mistake_of, method, old, new, said, unsaid):
    text = mistake_of(method, old, new).text
    assert said in text
    assert unsaid not in text


def test_without_a_rule_only_the_difference_is_reported(mistake_of):
    refusal = "if not found: raise RequestError('none')\n        return Result(found[:"
    text = mistake_of("range", "return Result(found[:", refusal).text
    assert text.endswith("yours: error: none")


def marks(beat):
    board = beat.board
    return {
        f"{marker.row.removeprefix('key ')}@{board.columns[marker.column]}": marker.label
        for marker in board.markers
        if marker.label
    }


@pytest.mark.parametrize(
    ("method", "old", "new", "yours", "etcds"),
    [
        (
            "poll",
            "history, since,",
            "history, since + 1,",
            {"b@3": "left out"},
            {"b@3": "included"},
        ),
        ("poll", START, "0", {"a@2": "included"}, {"a@2": "left out"}),
        ("poll", EVENTS, f"{EVENTS} * 2", {"a@2": "2 times"}, {"a@2": "included"}),
        (
            "range",
            SORTED,
            "for key in latest if",
            {"b@2": "position 1", "a@3": "position 2"},
            {"a@3": "position 1", "b@2": "position 2"},
        ),
        ("range", "count=len(found)", "count=0", {}, {}),
        ("txn", "succeeded, results)", "succeeded, [])", {}, {}),
    ],
)
def test_the_pictures_mark_the_difference(mistake_of, method, old, new, yours, etcds):
    *_, wrong, right = mistake_of(method, old, new).beats
    assert (marks(wrong), marks(right)) == (yours, etcds)
    (found,), (expected,) = wrong.board.rows[-1].notes, right.board.rows[-1].notes
    assert found.text != expected.text


def test_a_mistake_that_only_a_later_request_reveals_is_marked_in_its_own_step(mistake_of):
    beats = mistake_of("compact", "mod_revision >= revision", "mod_revision > revision").beats
    (mistake,) = (beat for beat in beats if beat.label)
    assert mistake.caption.startswith("“compact 3”")
    assert marks(mistake) == {"b@3": "left out"}
