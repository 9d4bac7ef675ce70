"""A real server whose elections, fsyncs and incoming messages a test controls.

    python -m tests.etcd.server.puppet fixed --name=m1 --data-dir=...

It reads commands from its standard input, and responds to each with its state as a line of JSON.
With `unfixed`, it runs without `durable_campaigns`.
"""

import json
import os
import sys
import threading

import trio

from learnetcd.etcd.member.inputs import CampaignAsked, LeaderForgotten
from learnetcd.etcd.raft.config import SERVER_SETTINGS
from learnetcd.etcd.raft.messages import RequestVote
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.storage.real_files import RealFile

should_hang = threading.Event()
is_hanging = threading.Event()


def sync(file, real_sync=RealFile.sync):
    if should_hang.is_set() and file.path.endswith(".wal"):
        is_hanging.set()
        threading.Event().wait()  # until SIGKILL
    real_sync(file)


def vote_requests(gate):
    return [item for item in gate.waiting if isinstance(item.subject, RequestVote)]


def obey(driver, command):
    gate = driver.gates.delivered
    actions = {
        "state": lambda: None,
        "campaign": lambda: driver.feed(CampaignAsked(driver.now_ms)),
        "forget leader": lambda: driver.feed(LeaderForgotten(driver.now_ms)),
        "hang fsync": should_hang.set,
        "delay messages": gate.hold,
        "deliver the oldest request": lambda: gate.release_action(vote_requests(gate)[0]),
        "deliver messages": gate.release,
    }
    actions[command]()
    raft = driver.member.raft
    return {
        "role": raft.role.name,
        "term": raft.term,
        "last_index": raft.log.last_index,
        "durable_index": raft.log.durable_index,
        "voters": len(raft.configuration.voters),
        "responses": len(getattr(raft.role, "votes", ())),
        "is_hanging": is_hanging.is_set(),
        "delayed_requests": len(vote_requests(gate)),
    }


def read_commands(driver, token):
    for line in sys.stdin:
        state = trio.from_thread.run_sync(obey, driver, line.strip(), trio_token=token)
        print(json.dumps(state), flush=True)
    os._exit(0)  # the test is gone


async def run(driver, begun, real_run=MemberDriver.run):
    token = trio.lowlevel.current_trio_token()
    threading.Thread(target=read_commands, args=(driver, token), daemon=True).start()
    await real_run(driver, begun)


if __name__ == "__main__":
    from learnetcd.cli import main

    _, edition, *flags = sys.argv
    SERVER_SETTINGS["durable_campaigns"] = edition == "fixed"
    RealFile.sync = sync
    MemberDriver.run = run
    sys.exit(main(["serve", *flags]))
