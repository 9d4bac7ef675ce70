"""What must hold for the occurrences of every run and film."""

from learnetcd.view_model.model.occurrences import Change, Transit


def assert_consistent(beats):
    """Causes come first, a message ends once, and the changes lead to each frame's roles."""
    known, in_flight, down = set(), set(), set()
    leaders = {member.id for member in beats[0].after.members if member.role == "leader"}
    for beat in beats:
        for item in beat.occurrences:
            assert item.step == beat.last
            assert known >= set(item.causes), item
            known.add(item.id)
            match item:
                case Transit(phase="sent" | "duplicated"):
                    assert item.phase == "duplicated" or item.sender not in down, item
                    in_flight.add(item.id)
                case Transit():
                    assert item.phase == "lost" or item.receiver not in down, item
                    in_flight.remove(item.id)
                case Change(kind="crashed" | "stopped"):
                    down.add(item.party)
                    leaders.discard(item.party)
                case Change(kind="started"):
                    down.remove(item.party)
                case Change(kind="elected"):
                    leaders.add(item.party)
                case Change(kind="stepped-down"):
                    leaders.remove(item.party)
        if beat.kind != "violation":  # a film may skip ahead to its verdict
            assert down == {member.id for member in beat.after.members if not member.up}
            assert leaders == {one.id for one in beat.after.members if one.role == "leader"}
        assert known >= {message.id for message in beat.after.messages}
