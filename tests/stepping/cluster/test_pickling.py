"""What a worker process can send back."""

import pickle

import pytest

import learnetcd
from learnetcd import Cluster, client, events
from learnetcd.client.v3.results import error_for_status
from learnetcd.etcd.wire.rpcpb.errors import NO_SPACE


@pytest.mark.parametrize(
    "error",
    [
        learnetcd.ImpossibleLogsError("term order", "Terms decrease.", ((1, 2),), size=3),
        learnetcd.NoHistoryFoundError(),
        learnetcd.TimeLimitError("too late"),
        client.KeyNotFoundError(100, "Key not found", "/x", 7),
        error_for_status(NO_SPACE),
    ],
)
def test_an_error_keeps_its_class_message_and_attributes(error):
    copy = pickle.loads(pickle.dumps(error))
    assert (type(copy), str(copy), vars(copy)) == (type(error), str(error), vars(error))


def test_an_object_of_a_run_names_the_plain_alternative():
    cluster = Cluster(3)
    event = cluster.run_until(events.MessageSent)
    for value in (cluster, event, event.member, event.message, cluster.put("x", "1", wait=False)):
        with pytest.raises(TypeError, match="as_dict"):
            pickle.dumps(value)
    assert pickle.loads(pickle.dumps(event.as_dict())) == event.as_dict()
