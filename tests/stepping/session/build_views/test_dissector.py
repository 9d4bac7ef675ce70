"""Which bytes are which field: every byte is shown once, and they are those of the real thing."""

from dataclasses import replace

from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.peer import messages
from learnetcd.etcd.peer.streams import AppendDecoder, MessageDecoder
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.storage.record import unpack_record, verify_checksum
from learnetcd.etcd.wire import etcdserverpb
from learnetcd.etcd.wire.rpcpb.auth import AuthUserAddRequest
from learnetcd.stepping.session.build_views.dissector import dissect_record, pack_with_crc
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.simulator.disks import file_disk
from learnetcd.stepping.simulator.formatting import message_fields
from learnetcd.views.pages.dump import dump
from learnetcd_tui.tabs.dump import hex_dump


def eventful_session() -> Session:
    """Elections, writes, a change of members, crashes."""
    session = Session.open(members=3, profile="etcd-3.3", seed=5)
    session.run_until("leader")
    for number in range(12):
        session.put(1 + number % 3, f"k{number}", "v" * number)
        for _ in range(4):
            session.forward(StepSize.MESSAGE)
    session.crash(2)
    session.forward(StepSize.CHANGE)
    return session


def test_the_bytes_of_a_message_are_those_that_its_receiver_decodes():
    session, count = eventful_session(), 0
    for _ in range(60):
        for packet in session.view().packets:
            wire = packet.wire()
            data = b"".join(piece.data for piece in wire.pieces)
            is_append = "/msgapp/" in wire.way
            decoder = AppendDecoder(*packet.link) if is_append else MessageDecoder()
            (message,) = decoder.feed(data)
            assert message is not None
            assert message_fields(message) == packet.fields
            assert data.endswith(messages.encode(message))
            count += 1
        session.forward(StepSize.EFFECT)
    assert count > 50


def test_a_client_request_is_dissected_inside_its_append_message():
    session = Session.open("cut-leader")
    session.put(1, "x", "hello")
    session.forward()
    append = next(packet for packet in session.view().packets if packet.kind == "append")
    fields = {piece.name: piece.text for piece in append.wire().pieces}
    assert fields["type"] == "APP"
    assert fields["to"] == f"S{append.link[1]}"
    assert fields["entries[0].data.method"] == "PUT"
    assert (fields["entries[0].data.path"], fields["entries[0].data.val"]) == ("/1/x", "hello")


def test_account_data_is_hidden_in_both_text_and_bytes():
    request = etcdserverpb.Request(1, "PUT", val='{"password":"$2a$10$hash"}')
    for path, is_shown in (("/2/users/eva", False), ("/1/users/eva", True)):
        entry = Entry(1, 1, replace(request, path=path).encode())
        data, _ = pack_with_crc(*file_disk.encode_record(entry), 0)
        text = "\n".join(line.text for line in hex_dump(dump(dissect_record(data)), 200))
        assert ("$2a$10$hash" in text) == is_shown
        assert (b'{"passw'.hex(" ") in text) == is_shown
        assert ("(not shown)" in text) != is_shown


def test_the_password_of_a_v3_user_is_not_shown():
    command = V3Command(1, V3Request(AuthUserAddRequest("eva", "swordfish")))
    data, _ = pack_with_crc(*file_disk.encode_record(Entry(1, 1, command.encode())), 0)
    text = "\n".join(line.text for line in hex_dump(dump(dissect_record(data)), 200))
    assert "(not shown)" in text
    assert "swordfish" not in text
    assert b"swordfish".hex(" ")[:12] not in text


def test_record_bytes_form_a_wal_with_valid_checksums():
    session = eventful_session()
    for member in session.view().members:
        running = 0
        for record in member.records(1000):
            found = unpack_record(record.data, 0)
            assert found is not None
            assert found.end == len(record.data)
            running = verify_checksum(found, running)
            assert b"".join(piece.data for piece in record.pieces()) == record.data
            assert all(piece.name for piece in record.pieces())


def test_records_keep_their_numbers_when_fewer_are_asked_for():
    member = eventful_session().view().members[0]
    assert member.records(3) == member.records(100)[-3:]
    numbers = [record.number for record in member.records(3)]
    assert numbers == list(range(numbers[0], numbers[0] + 3))


def test_a_snapshot_has_a_file_a_wal_marker_and_its_own_request():
    session = Session.open("old-snapshot")
    leader, _, behind = session.view().members
    assert [file.name for file in leader.files()][-1] == (
        "snap/0000000000000001-0000000000000003.snap"
    )
    marker = next(record for record in leader.records(1000) if record.text == "snapshot 3@1")
    fields = {piece.name: piece.text for piece in marker.pieces()}
    assert (fields["type"], fields["data.index"], fields["data.term"]) == ("snapshot", "3", "1")
    wire = next(packet for packet in session.view().packets if packet.kind == "snapshot").wire()
    assert wire.way.startswith(f"POST /raft/snapshot, from S1 to {behind.name}")
    assert wire.pieces == ()


def test_a_v3_entry_is_dissected_field_by_field():
    session = Session.open("v3-history")
    last = session.view().members[0].records(1)[0]
    pieces = {piece.name: piece.text for piece in last.pieces()}
    assert (pieces["data.data.put.key"], pieces["data.data.put.value"]) == ("color", "green")
    assert b"".join(piece.data for piece in last.pieces()) == last.data
