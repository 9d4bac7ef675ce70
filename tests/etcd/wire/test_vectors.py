"""Messages that etcd sent and wrote, through our tables and back."""

import json

import pytest

from learnetcd.etcd.wire import etcdserverpb, raftpb, snappb
from tests.support.paths import VECTORS

MESSAGES = json.loads((VECTORS / "messages.json").read_text(encoding="utf-8"))


@pytest.mark.parametrize("name", MESSAGES)
def test_recorded_etcd_message_decodes_correctly_and_round_trips(name):
    data = bytes.fromhex(MESSAGES[name]["hex"])
    message = raftpb.Message.decode(data)
    assert message.encode() == data
    expected = MESSAGES[name]["message"]
    if expected is None:
        assert message == raftpb.Message(type=raftpb.MessageType.HEARTBEAT), "a link heartbeat"
        return
    assert message.type.name.replace("_", "") == expected["type"].removeprefix("Msg").upper()
    assert message.to == int(expected["to"], 16)
    assert message.from_ == int(expected["from"], 16)
    assert message.term == expected["term"]
    assert message.log_term == expected["logTerm"]
    assert message.index == expected["index"]
    assert message.commit == expected["commit"]
    assert message.reject == expected["reject"]
    assert message.reject_hint == expected["rejectHint"]
    assert message.context == (
        None if expected["context"] is None else bytes.fromhex(expected["context"])
    )
    assert len(message.entries) == len(expected["entries"])
    for entry, expected_entry in zip(message.entries, expected["entries"], strict=True):
        assert (entry.index, entry.term) == (expected_entry["index"], expected_entry["term"])
        if "request" in expected_entry:
            check_request(entry, expected_entry["request"])


def check_request(entry, expected):
    request = etcdserverpb.Request.decode(entry.data)
    assert request.encode() == entry.data
    assert (request.id, request.method, request.path) == (
        expected["ID"], expected["Method"], expected["Path"],
    )  # fmt: skip
    assert (request.val, request.prev_exist) == (expected["Val"], expected["PrevExist"])


@pytest.mark.parametrize(
    "path", sorted(VECTORS.glob("*/**/*.snap")), ids=lambda path: f"{path.parts[-4]}-{path.stem}"
)
def test_a_snapshot_file_of_etcd_is_written_the_same(path):
    data = path.read_bytes()
    envelope = snappb.Snapshot.decode(data)
    assert envelope.encode() == data
    snapshot = raftpb.Snapshot.decode(envelope.data)
    assert snapshot.encode() == envelope.data
    json_path = path.parent.parent.parent / f"{path.name}.json"
    expected = json.loads(json_path.read_text(encoding="utf-8"))
    metadata = snapshot.metadata
    assert (metadata.index, metadata.term) == (expected["index"], expected["term"])
    assert [f"{voter:x}" for voter in metadata.conf_state.voters] == expected["conf_state"][
        "voters"
    ]
    assert f"{envelope.crc:08x}" == expected["crc"]
