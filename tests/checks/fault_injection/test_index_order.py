"""An answer with an index that does not fit is noticed, for any key."""

from learnetcd.checks.fault_injection.client_history import ObservedEvent, V2Response
from learnetcd.checks.fault_injection.index_order import check_index_order
from learnetcd.etcd.member.request import KeyRequest, Method

QUEUE = "/trial/queues/0"
NAMES = [f"{QUEUE}/{number:020}" for number in (11, 12, 13)]
POST, LIST = KeyRequest(Method.POST, QUEUE), KeyRequest(Method.GET, QUEUE, recursive=True)
FIRST, SECOND = (
    ObservedEvent(11, "create", NAMES[0], "q1"),
    ObservedEvent(12, "create", NAMES[1], "q2"),
)
TAKEN = ObservedEvent(13, "compareAndDelete", NAMES[0], None)


def post_response(event, called, returned):
    return V2Response("q1", "http://m1", called, returned, POST, event.index, 7, event, None)


def list_response(index, called, returned, *events):
    held = frozenset((event.key, event.value) for event in events)
    return V2Response("q2", "http://m2", called, returned, LIST, index, 7, None, held)


def find_violations(responses, history):
    return list(check_index_order(responses, history))


def test_concurrent_requests_may_be_in_any_order():
    responses = [
        post_response(FIRST, 1.0, 4.0),
        post_response(SECOND, 1.0, 2.0),
        list_response(12, 3.0, 5.0, FIRST, SECOND),
        list_response(11, 1.0, 5.0, FIRST),
        list_response(13, 1.0, 5.0, SECOND),
    ]
    assert find_violations(responses, [FIRST, SECOND, TAKEN]) == []


def test_later_request_with_an_earlier_index_is_detected():
    late = [post_response(SECOND, 1.0, 2.0), post_response(FIRST, 3.0, 4.0)]
    (finding,) = find_violations(late, [FIRST, SECOND])
    assert "q1 got index 11" in finding
    old = [post_response(SECOND, 1.0, 2.0), list_response(11, 3.0, 4.0, FIRST)]
    (finding,) = find_violations(old, [FIRST, SECOND])
    assert "q2 got index 11" in finding


def test_one_event_for_two_requests_is_detected():
    responses = [post_response(FIRST, 1.0, 2.0), post_response(FIRST, 1.0, 3.0)]
    assert find_violations(responses, [FIRST]) == ["2 responses have the same event index 11"]


def test_listing_with_missing_or_extra_keys_is_detected():
    for events in ([FIRST], [FIRST, SECOND, ObservedEvent(12, "create", NAMES[2], "q3")]):
        (finding,) = find_violations([list_response(12, 1.0, 2.0, *events)], [FIRST, SECOND])
        assert "at index 12, q2 read" in finding


def test_in_order_key_not_named_after_its_index_is_detected():
    misnamed = ObservedEvent(11, "create", NAMES[1], "q1")
    assert find_violations([], [misnamed]) == [f"event 11 created the key {NAMES[1]}"]


def test_key_deleted_twice_is_detected():
    second_delete = ObservedEvent(14, "compareAndDelete", NAMES[0], None)
    (finding,) = find_violations([], [FIRST, SECOND, TAKEN, second_delete])
    assert finding.startswith(f"event 14 removes {NAMES[0]}")


def test_deleting_a_directory_deletes_its_keys():
    gone = ObservedEvent(13, "delete", QUEUE, None)
    responses = [list_response(12, 1.0, 2.0, FIRST, SECOND), list_response(13, 3.0, 4.0)]
    assert find_violations(responses, [FIRST, SECOND, gone]) == []
