"""A talk with a real follower, recorded answer by answer, and the same talk with ours.

The recording program played member c and sent what a leader or a candidate would send; a real etcd
3.4.23 was member a. Here our core is member a.
"""

import json
from dataclasses import replace

from learnetcd.etcd.peer import messages
from learnetcd.etcd.raft.config import Config
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange, Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.raft.messages import ForwardProposal, Message
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.storage.mapping import from_entry
from tests.support.paths import VECTORS

RECORDING = json.loads((VECTORS / "conversation.json").read_text(encoding="utf-8"))
IDS = sorted(int(member["id"], 16) for member in RECORDING["members"].values())
LOCAL_ID = int(RECORDING["members"]["a"]["id"], 16)


def bootstrap_raft():
    """Three bootstrap entries, as every member of a static cluster has them."""
    entries = tuple(
        Entry(index, 1, ConfigChange((Change(ChangeKind.ADD_VOTER, member),), legacy=True))
        for index, member in enumerate(IDS, 1)
    )
    configuration = Configuration(voters=tuple(IDS))
    stored = StoredState(Snapshot(0, 0, configuration), HardState(1, 0, 3), entries)
    raft = Raft(LOCAL_ID, Config(pre_vote=True, check_quorum=True), stored, seed=1)
    assert not drain_messages(raft), "it applies its first entries and says nothing yet"
    return raft


def drain_messages(raft):
    """Let the core do its work, with a disk that is always ready, and collect what it sends."""
    sent: list[Message] = []
    while (work := raft.poll()) is not None:
        sent += work.send
        if work.save is not None:
            raft.saved(work.save.batch)
        if work.apply:
            raft.applied(work.apply[-1].index)
    wire_messages = [
        messages.to_wire(message) for message in sent if not isinstance(message, ForwardProposal)
    ]
    # The term of a refusal's hint came with etcd 3.5.
    return [
        replace(message, log_term=0) if message.reject else message for message in wire_messages
    ]


def test_follower_responds_to_a_leader_as_the_recorded_etcd_did():
    raft = bootstrap_raft()
    for turn in RECORDING["conversation"]:
        if "sent_hex" not in turn:
            raft.elapse_to(raft.deadline())  # it speaks unprompted: its election timer fires
            raft.fire_timer()
        else:
            if "lease gone" in turn["note"]:
                raft.forget_leader()  # it had heard no leader for an election timeout by then
            raft.step(messages.decode(bytes.fromhex(turn["sent_hex"])))
        theirs = [
            messages.to_wire(messages.decode(bytes.fromhex(reply["hex"])))
            for reply in turn["replies"]
            if reply["message"]["type"] != "MsgProp"  # its own attributes, which ours has not
        ]
        ours = [
            message
            for message in drain_messages(raft)
            if message.to == int(RECORDING["members"]["c"]["id"], 16)
        ]
        assert ours == theirs, turn["note"]


def test_recorded_leader_messages_round_trip():
    sent = [
        bytes.fromhex(turn["sent_hex"]) for turn in RECORDING["conversation"] if "sent_hex" in turn
    ]
    assert len(sent) == 15
    assert all(messages.encode(messages.decode(message)) == message for message in sent)
    assert from_entry(messages.to_wire(messages.decode(sent[3])).entries[0]).index == 4
