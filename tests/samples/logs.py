"""A run with long logs of realistic keys, which diverge and are then repaired."""

from functools import cache

from learnetcd import Cluster
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.facts.log_columns import Widths, fit_columns, tiles_by_index
from learnetcd.view_model.model import Beat, Frame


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


def stage_after(*commands: str) -> Stage:
    session = Session(new_cluster())
    for command in commands:
        session.act(command)
        session.act("settle")
    return Stage(session)


def stage_right_after(*commands: str) -> Stage:
    """Like `stage_after`, but time passes only where a command says so."""
    session = Session(new_cluster())
    for command in commands:
        session.act(command)
    return Stage(session)


def puts(member: str, count: int, key: str = "x") -> list[str]:
    return [f"put {member} {key}={number}" for number in range(count)]


@cache
def varied_beats() -> tuple[Beat, ...]:
    """A repair, and a member that lags behind a snapshot and the start of the frame."""
    cluster = Cluster(3, snapshot_entries=8, keep_entries=0)
    cluster.put("x", "0")
    cluster["S3"].crash()
    for number in range(14):
        cluster.put("y", str(number))
    return *repair_beats(), *Stage(cluster._runner.session).beats()


def backlog() -> Stage:
    """Six writes that are in every log, but whose acknowledgments are lost."""
    writes = [f"put S1 y={number}" for number in range(6)]
    return stage_after("elect S1", *puts("S1", 3), "cut 2>1 3>1", *writes, "run 200 ms")


def sample_widths(frame: Frame) -> Widths:
    whole = {index: 9 + 8 * (index % 3) for index in tiles_by_index(frame)}
    return Widths(whole, readable=20, least=15, even=11, term=4, snapshot=11, fold=5, digit=1)


def shown_indexes(frame: Frame, count: int) -> list[int]:
    """The indexes that are drawn if there is room for only a few."""
    whole = dict.fromkeys(tiles_by_index(frame), 1)
    widths = Widths(whole, readable=1, least=1, even=1, term=1, snapshot=0, fold=0, digit=0)
    return [one.first for one in fit_columns(frame, (), widths, count) if one.kind != "fold"]
