"""A run with long logs of realistic keys, which diverge and are then repaired."""

from functools import cache

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Beat, Frame, Stage
from learnetcd.stepping.stage.frames.log_columns import fit_columns, known_indexes


def repaired_logs() -> Stage:
    """S2 has just replaced its entries 6 to 8, and every log has ten entries."""
    session = Session(new_cluster())

    def write(member, numbers):
        for number in numbers:
            session.put(member, "/config/db/host", f"db{number}", api="v3")
            session.act("settle")

    session.act("elect S2")
    write(2, range(4))
    session.act("cut 2|13")
    write(2, range(4, 7))
    session.act("elect S3")
    write(3, range(7, 11))
    session.act("heal")
    stage = Stage(session)
    assert any(stage.next().beat.kind == "overwrite" for _ in range(20))
    return stage


@cache
def repair_beats() -> tuple[Beat, ...]:
    return repaired_logs().beats()


def shown_indexes(frame: Frame, count: int) -> list[int]:
    """The indexes that are drawn if there is room for only a few."""
    wanted = dict.fromkeys(known_indexes(frame), 1)
    return list(fit_columns(frame, wanted, frame.last_index, count, narrow=1, readable=1))
