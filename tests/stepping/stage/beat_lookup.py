"""Finding a beat by its kind, so that a test need not quote the words of a caption."""


def latest_beat(stage, kind, member):
    """The last beat of a kind, up to the current one. Its caption must be about `member`."""
    beats = [beat for beat in stage.beats(last=stage.view().number) if beat.kind == kind]
    assert beats, f"no beat has the kind {kind}"
    beat = beats[-1]
    assert member in beat.focus
    assert f"S{member}" in beat.caption
    return beat
