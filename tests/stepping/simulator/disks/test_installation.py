"""Runs in which the leader's snapshot meets a crash or a slow fsync, with every rule on."""

import pytest

from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd.stepping.simulator.language.scene_runner import play
from tests.etcd.raft.test_safety_fixes import TORN_SNAPSHOT

SNAPSHOTS = "api v3; knob snapshot_entries 2; knob keep_entries 0"

ABANDONED_MARKER = """elect S1; partition 12|345; put S1 a=1; put S1 b=1; put S1 c=1; run 50 ms
elect S3; put S3 a=2; put S3 b=2; put S3 c=2; run 100 ms; disk S2 slow 5000; partition 1|2345
run until S2 term 2; crash S2; restart S2; run until S2 term 2; crash S2 keep 1; disk S2 slow 2
partition 12|345; restart S2; put S1 d=1; run 200 ms; heal; run 500 ms; crash S2; restart S2"""

OLD_CHANGES = """elect S1; applier S3 slow 900; change S1 +S4 learner; run 50 ms
change S1 +S5 learner; run 50 ms; put S1 a=1; hold S1>S3 AppendEntries; cut 1>3; start S4; start S5
run 200 ms; change S1 +S4; run 100 ms; change S1 +S5; run 100 ms; put S1 b=1; run 50 ms; heal
disk S3 slow 400; run 50 ms; release S1>S3 AppendEntries; run 1 s; disk S3 slow 2; run 1 s
partition 145|23; put S1 x=new; run 100 ms; time out S3; run 100 ms; put S3 y=1; run 100 ms
v3 get S3 x; run 100 ms"""


@pytest.mark.parametrize(
    ("setup", "commands"),
    [
        ("members 5; disks files", ABANDONED_MARKER),
        ("knob wait_for_disk on", TORN_SNAPSHOT),
        ("knob wait_for_disk on; knob snapshot_entries 2 S3", OLD_CHANGES),
    ],
    ids=["abandoned marker", "torn batch", "old changes"],
)
def test_a_run_is_safe_only_with_an_atomic_installation(tmp_path, setup, commands):
    def play_with(setting):
        header = f"claim: It is safe.\nstep-size: effect\nsetup: {SNAPSHOTS}; {setup}{setting}\n"
        scene = tmp_path / "scene.txt"
        scene.write_text("\n".join([header, *commands.split("; "), "! safe", ""]), encoding="utf-8")
        return play(load_scene(str(scene)))

    assert play_with("").ok
    unsafe = play_with("; engine 1; corrections on; knob atomic_install off")
    assert not unsafe.ok
    assert unsafe.stopped == (commands is ABANDONED_MARKER)  # its last restart fails
