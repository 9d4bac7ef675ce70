"""The captions say when an election waits for the candidate's own disk, and why."""

from learnetcd.stepping.stage import Stage


def beats_of(tmp_path, commands):
    scene = tmp_path / "scene.txt"
    header = "claim: An election waits.\nstep-size: effect\nsetup: api v3\n\n"
    scene.write_text(header + commands.replace("; ", "\n") + "\n", encoding="utf-8")
    return [str(beat.caption) for beat in Stage.open(str(scene)).beats()]


def test_a_majority_waits_for_the_candidates_own_fsync(tmp_path):
    captions = beats_of(tmp_path, "disk S1 slow 300; time out S1; run 400 ms")
    waits = captions.index("S1 has a majority, but cannot lead until its own vote is on disk.")
    assert captions[waits + 1].startswith("S1's own vote is now on disk, so it becomes the leader")


def test_vote_requests_wait_for_the_fsync_of_the_log(tmp_path):
    commands = "elect S1; settle; disk S2 slow 300; put S1 x=1; run 60 ms; crash S1; time out S2"
    captions = beats_of(tmp_path, f"{commands}; run 800 ms")
    held = captions.index("S2 starts term 2, but the vote requests must wait for an fsync.")
    sent = captions.index("S2's fsync completes, so it now sends its vote requests.")
    assert held < sent < captions.index("S3 votes for S2 in term 2.")
