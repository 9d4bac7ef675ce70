"""`fast_dataclass` gives what the standard library gives, but for the guard."""

import dataclasses
import subprocess
import sys
from inspect import signature

import pytest

from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Point:
    x: int
    y: int = 0


@dataclasses.dataclass(frozen=True, slots=True)
class Guarded:
    x: int
    y: int = 0


def test_equal_values_have_the_hash_of_frozen_ones():
    assert Point(1) == Point(1, 0) != Point(1, 2)
    assert hash(Point(1, 2)) == hash(Guarded(1, 2))


def test_repr_matches_the_standard_dataclass():
    assert repr(Point(1, 2)) == repr(Guarded(1, 2)).replace("Guarded", "Point") == "Point(x=1, y=2)"


def test_repr_can_hide_a_field_or_be_overridden():
    @fast_dataclass(slots=True)
    class Account:
        name: str
        password: str = dataclasses.field(repr=False)

    @fast_dataclass(slots=True)
    class Number:
        value: int

        def __repr__(self) -> str:
            return str(self.value)

    text = repr(Account("root", "secret"))
    assert text.endswith("Account(name='root')")
    assert repr(Number(7)) == "7"


def test_a_value_can_be_replaced_and_matched():
    match dataclasses.replace(Point(1, 2), x=7):
        case Point(7, y):
            assert y == 2
        case other:
            pytest.fail(f"{other} is another one")


def test_a_class_without_equality_compares_by_identity():
    @fast_dataclass(frozen=True, slots=True, eq=False)
    class Directory:
        children: list[int]

    first, other = Directory([]), Directory([])
    assert len({first, other}) == 2


def test_a_mutable_class_is_unhashable():
    @fast_dataclass(slots=True)
    class Counter:
        count: int = 0

    with pytest.raises(TypeError, match="unhashable"):
        hash(Counter())


def test_a_class_may_define_its_own_hash():
    @fast_dataclass(frozen=True, slots=True)
    class Key:
        number: int

        def __hash__(self) -> int:
            return self.number

    assert hash(Key(7)) == 7


def test_the_signature_matches_the_standard_dataclass():
    assert signature(Point) == signature(Guarded)
    with pytest.raises(TypeError, match=r"Point.__init__\(\) missing 1 required .* 'x'"):
        Point()


def test_post_init_and_inheritance_work():
    @fast_dataclass(slots=True)
    class Even:
        number: int
        seen: list[int] = dataclasses.field(default_factory=list)

        def __post_init__(self) -> None:
            self.seen.append(self.number % 2)

    @fast_dataclass(slots=True)
    class Named(Even):
        name: str = ""

    assert Named(3, name="x").seen == [1]
    assert Even(4).seen == [0]
    assert Named(3) != Even(3)


def test_frozen_is_enforced_in_development_mode():
    program = "from learnetcd.etcd.store_v2.node import Node; Node('/x', '1', 1, 1).value = '2'"
    result = subprocess.run(
        [sys.executable, "-X", "dev", "-c", program], capture_output=True, text=True, check=False
    )
    assert "FrozenInstanceError" in result.stderr


def test_a_plain_subclass_inherits_the_generated_methods():
    @fast_dataclass(frozen=True, slots=True)
    class Vote:
        term: int
        is_counted: bool = dataclasses.field(default=False, init=False)

    class LoudVote(Vote):
        def __init__(self, term: int) -> None:
            super().__init__(term + 1)

    assert repr(LoudVote(1)).endswith("LoudVote(term=2, is_counted=False)")
    assert LoudVote(1) == LoudVote(1) != Vote(2)
    assert hash(LoudVote(1)) == hash(Vote(2))


def test_an_ordered_class_is_comparable_and_hashable():
    @fast_dataclass(frozen=True, slots=True, order=True)
    class Revision:
        main: int
        sub: int = 0

    assert sorted({Revision(2), Revision(1, 5), Revision(2)}) == [Revision(1, 5), Revision(2)]


def test_other_options_and_kinds_of_fields_work_as_usual():
    @fast_dataclass(slots=True, kw_only=True, repr=False)
    class Timeout:
        seconds: dataclasses.InitVar[int]
        milliseconds: int = 0

        def __post_init__(self, seconds: int) -> None:
            self.milliseconds += 1000 * seconds

    assert Timeout(seconds=2, milliseconds=5).milliseconds == 2005
    assert repr(Timeout(seconds=2)).startswith("<")
    with pytest.raises(TypeError, match="positional"):
        Timeout(2)
