"""Keys, clicks, typed commands, rewinding and sharing work together, in shipped scenes.

A seeded user makes random moves from a random step of the scene, and each write has a new key.

- After each request, it is on its sender's card and on no other. No card denies an earlier one.
- Rewinding brings back the earlier picture, and a shared run has the same cards and transcript.
- At the end, `etcdctl get` returns every acknowledged write, and what the picture shows.

Some scenes lose data on purpose. There, a write may be missing only if an invariant has failed,
which the user is shown. Set LEARNETCD_MIXED_SEEDS to run more than one seed for each scene.
"""

import json
import os
import random
from base64 import b64decode

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.language import library
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.share import read_code
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.pictures.keys.versions import value_text
from learnetcd.view_model.store.versions import key_text
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.terminal.pages import played
from tests.samples.shipped import drawn_names, drawn_scenes

SEEDS = range(int(os.environ.get("LEARNETCD_MIXED_SEEDS", "1")))
MOVES = 4
SCENES = dict.fromkeys(drawn_scenes(), library.load_scene) | {
    name: chapter.scene
    for chapter in chapters()
    for name in chapter.scene_names()
    if f"chapter {chapter.number}: {name}" in drawn_names()
}
TYPIST = "Zoe"
"""The name of a terminal, which no scene uses."""


def board_of(stage, picture):
    return stage.show(picture).beat.board


def client_rows(board):
    return [row for row in board.rows if row.card and row.id.startswith(("client", "actor"))]


def cards(board):
    return {
        row.label: " ".join(text.text for text in (*row.card.lines, *row.notes))
        for row in client_rows(board)
    }


class User:
    """Uses one scene through the browser's bridge, which has both keys and clicks."""

    def __init__(self, scene, seed):
        self.scene, self.random = scene, random.Random(f"{scene.name} {seed}")
        self.session = played(scene)
        self.opening = self.session.view().step
        self.bridge = StageBridge.for_session(self.session, self.opening)
        self.prompt, self.stage = self.bridge.controller.prompt, self.bridge.controller.stage
        own = scene.picture.partition(" ")[0]
        has_board = own not in ("", "raft", "logs")
        self.picture = own if has_board else self.random.choice(["store", "history"])
        self.writes = []
        """Of this branch: the key, the ID of the request, and the API."""
        self.places = []
        """Steps of this branch, each with its board and transcript."""
        self.write_count = 0

    @property
    def world(self):
        return self.session.history.timeline.world

    def decisions(self):
        return map(self.session.history.timeline.decision, range(1, self.world.step + 1))

    def member(self):
        return self.random.choice(self.world.member_ids)

    def on_stage(self, **command):
        self.bridge.handle_message({"stage": command})

    def type(self, line):
        known = len(self.prompt.lines())
        self.on_stage(do="run", words=line)
        return self.prompt.lines()[known + 1 :]

    def run(self):
        self.on_stage(do="seek", step=self.random.randint(self.opening, self.session.view().length))
        for _ in range(MOVES):
            moves = [self.write, self.write, self.write, self.step, self.cause_fault, self.rewind]
            self.random.choice(moves)()
        self.write()
        self.share()
        self.read_back()

    def write(self):
        self.write_count += 1
        key, known = f"zq{self.write_count}", self.world.clients.last_id
        before = board_of(self.stage, self.picture)
        self.places.append((self.world.step, before, self.prompt.lines()))
        way = self.random.choice(["key", "click", "prompt", "terminal"])
        api = self.session.user_api if way in ("key", "click") else "v3"
        if way == "key":
            self.on_stage(do="key", words=str(self.member()))
            self.on_stage(do="choose", target="P", words=f"{key}=1", index=0)
        elif way == "click":
            self.on_stage(do="put", target=f"member {self.member()}", words=f"{key}=1")
        else:
            self.type(f"{TYPIST}$ " * (way == "terminal") + f"etcdctl put {key} 1")
        new = (self.world.clients[id_] for id_ in range(known + 1, self.world.clients.last_id + 1))
        sent = [record.request_id for record in new if key in repr(record.request)]
        self.writes += [(key, id_, api) for id_ in sent]
        if sent and self.world.alive_ids:
            self.check_cards(key, TYPIST if way == "terminal" else "You", before)

    def check_cards(self, key, sender, before):
        board = board_of(self.stage, self.picture)
        labels = {row.id: row.label for row in client_rows(before)}
        watchers = {line.row for line in board.lines if line.is_cursor}
        for row in client_rows(board):
            assert labels.get(row.id, row.label) == row.label
            assert (
                key not in cards(board)[row.label]
                or row.label.startswith(sender)
                or row.id in watchers
            )
        names = self.session.history.storyboard.for_run(self.decisions()).client_names
        senders = {*names.values(), *(record.client for record in self.world.clients.values())}
        assert not [name for name in senders if "no request yet" in cards(board).get(name, "")]
        if self.picture != "member":  # that one shows only the requests that its member receives
            assert any(label.startswith(sender) for label in cards(board))

    def step(self):
        if self.random.random() < 0.5:
            self.on_stage(do="key", words=self.random.choice(".n"))
        else:
            self.on_stage(do="next")

    def cause_fault(self):
        member = self.member()
        if not self.world.alive(member):
            self.on_stage(do="restart", target=f"member {member}")
        elif self.random.random() < 0.5:
            self.on_stage(do="crash", target=f"member {member}")
        else:
            self.type(self.random.choice([f"crash S{member}", "heal", "sleep 0.2"]))

    def rewind(self):
        if not self.places:
            return
        position = self.random.randrange(len(self.places))
        step, board, lines = self.places[position]
        del self.places[position:]
        self.on_stage(do="seek", step=step)
        self.writes = [write for write in self.writes if write[1] <= self.world.clients.last_id]
        assert self.prompt.lines() == lines
        assert cards(board_of(self.stage, self.picture)).keys() <= cards(board).keys()

    def share(self):
        if self.random.random() < 0.5:
            shared = Session.of(read_code(self.session.share_code()))
        else:
            shared = Session.of(Recording.parse(self.session.recording().text()))
        shared.seek(self.world.step)
        assert Prompt(shared).lines() == self.prompt.lines()
        ours, theirs = self.world.clients, shared.history.timeline.world.clients
        assert [r.client for r in ours.values()] == [r.client for r in theirs.values()]
        if self.picture in ("store", "kubernetes") and self.world.alive_ids:
            ours = cards(board_of(self.stage, self.picture))
            theirs = cards(board_of(Stage(shared, self.world.step), self.picture))
            assert ours.keys() & {"You", TYPIST} <= theirs.keys()

    def read_back(self):
        """Repair what a user can, and compare etcdctl with the writes and with the picture."""
        self.type("heal")
        for member in self.world.member_ids:
            if not self.world.alive(member):
                self.type(f"restart S{member}")
            elif self.world.paused(member):
                self.type(f"resume S{member}")
        clients = self.world.clients
        written = {(key, api) for key, id_, api in self.writes if clients[id_].outcome == "done"}
        stored = self.read_all()
        if stored is None:
            return
        board, v2 = board_of(self.stage, "store"), [key for key, api in written if api == "v2"]
        missing = [key for key, api in written if api == "v3" and stored.get(key.encode()) != b"1"]
        missing += [
            key for key in v2 if self.type(f"ETCDCTL_API=2 etcdctl get {key}")[0].text != "1"
        ]
        expected = {(key_text(key), value_text(value)) for key, value in stored.items()}
        labels = {row.id: row.label for row in board.rows}
        shown = {(labels[tile.row], tile.text) for tile in board.tiles if tile.style == "filled"}
        if missing or not (shown == expected or (shown < expected and "more" in labels)):
            assert self.world.judge.violations, (missing, shown, expected)
            assert self.scene.expects_violation or self.scene.setup.broken_rules

    def read_all(self):
        """The v3 keys and values, or None if etcdctl fails for a reason that the scene gives."""
        for retries in (2, 1, 0):
            lines = self.type("etcdctl get '' --from-key -w json")
            # A write that was rewound to its middle may print its OK only now.
            last = [line for line in lines if line.kind != "hint" and line.text != "OK"][-1]
            if last.kind == "output" and not (
                retries and self.has_store_changed(json.loads(last.text))
            ):
                kvs = json.loads(last.text).get("kvs", [])
                return {b64decode(kv["key"]): b64decode(kv.get("value", "")) for kv in kvs}
        leader = world_queries.leader_of_latest_term(self.world)
        has_quorum = leader and world_queries.reaches_a_quorum(self.world, leader)
        assert "user name is empty" in last.text or not has_quorum, last.text
        return None

    def has_store_changed(self, response):
        """Whether a write that was in progress, or an expiry, has followed a read."""
        members = world_queries.running_members(self.world)
        return response["header"]["revision"] < max(m.v3.store.revision for m in members)


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("name", SCENES)
def test_a_user_mixes_features(name, seed):
    User(SCENES[name](name), seed).run()
