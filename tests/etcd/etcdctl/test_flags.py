"""Flags are read as Go and urfave/cli 1.22 read them; each row was tried on etcdctl."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.etcdctl.flags import (
    Flag,
    FlagKind,
    UsageError,
    move_flags_first,
    parse,
    parse_duration,
    parse_int,
)
from learnetcd.etcd.etcdctl.verbs import VERBS, find

RECURSIVE = find("exec-watch").flags
SET = find("set").flags


@pytest.mark.parametrize(
    ("flags", "line", "expected"),
    [
        (SET, "/k v --ttl 5", "--ttl 5 /k v"),
        (SET, "/k --ttl=5 v", "--ttl=5 /k v"),
        (SET, "/k v -ttl 5", "-ttl 5 /k v"),
        (SET, "--ttl -5 /k v", "--ttl -5 /k v"),
        (SET, "/k -x", "/k -x"),
        (SET, "-- /k --ttl 5", "-- /k --ttl 5"),
        # Nobody looks whether a flag takes a value: the word after it goes with it.
        (RECURSIVE, "a b -r c", "-r c a b"),
        # So the `--` is lost on the way if no flag stands in front.
        (RECURSIVE, "/k -- sh -c ls", "-- /k sh -c ls"),
        (RECURSIVE, "-r /k -- sh -c ls", "-r /k -- sh -c ls"),
        (RECURSIVE, "--recursive=true /k -- sh", "--recursive=true -- /k sh"),
    ],
)
def test_verb_flags_are_moved_before_positional_arguments(flags, line, expected):
    assert move_flags_first(flags, line.split()) == expected.split()


@pytest.mark.parametrize(
    ("args", "message"),
    [
        ("---ttl 5", "bad flag syntax: ---ttl"),
        ("--=5", "bad flag syntax: --=5"),
        ("-=5", "bad flag syntax: -=5"),
        ("--bogus=3", "flag provided but not defined: -bogus"),
        ("--ttl", "flag needs an argument: -ttl"),
        ("--ttl x", 'invalid value "x" for flag -ttl: parse error'),
        ("--ttl=", 'invalid value "" for flag -ttl: parse error'),
        ("--ttl 1.5", 'invalid value "1.5" for flag -ttl: parse error'),
        (f"--ttl {2**63}", f'invalid value "{2**63}" for flag -ttl: value out of range'),
    ],
)
def test_invalid_flags_are_rejected_with_go_error_messages(args, message):
    with pytest.raises(UsageError) as raised:
        parse(SET, args.split())
    assert str(raised.value) == message


def test_two_forms_of_one_flag_are_rejected():
    with pytest.raises(UsageError) as raised:
        parse(RECURSIVE, ["-r", "--recursive=false", "/k"])
    assert str(raised.value) == "Cannot use two forms of the same flag: r recursive"
    assert parse(RECURSIVE, ["-r", "-r=false", "/k"]) == ({"recursive": False}, ["/k"])


@pytest.mark.parametrize("text", ["maybe", "", "yes", "TrUe"])
def test_boolean_flag_accepts_only_go_boolean_values(text):
    with pytest.raises(UsageError, match="invalid boolean value"):
        parse(RECURSIVE, [f"--recursive={text}"])


@pytest.mark.parametrize(
    ("text", "value"),
    [("0x10", 16), ("010", 8), ("0b11", 3), ("-5", -5), ("+5", 5), ("0", 0), ("12", 12)]
    + [(text, None) for text in ("", " 5", "5 ", "1e3", "08", "0x", "--5", "½")],
)
def test_numbers_are_parsed_like_go(text, value):
    assert parse_int(text) == value


@pytest.mark.parametrize(
    ("text", "seconds"),
    [("2s", 2), ("1h2m3.5s", 3723.5), ("100ms", 0.1), ("0", 0), ("-1s", -1), (".5s", 0.5)]
    + [(text, None) for text in ("5", "", "s", "bad", "1", "1s ", "--1s", "1x", "1s1")],
)
def test_durations_are_parsed_like_go(text, seconds):
    assert parse_duration(text) == (None if seconds is None else pytest.approx(seconds))


FLAGS = (Flag(("s",), FlagKind.SWITCH, ""), Flag(("text", "t"), FlagKind.TEXT, ""))
ARGS = st.lists(st.sampled_from(["-s", "--text", "-t=1", "--", "-", "a", "-x", "--s=true"]))


@given(ARGS)
def test_reordering_preserves_all_arguments(args):
    assert sorted(move_flags_first(FLAGS, args)) == sorted(args)


@given(st.lists(st.text(alphabet="abc/_", min_size=1), max_size=4))
def test_positional_arguments_keep_their_order(args):
    assert parse(FLAGS, move_flags_first(FLAGS, args)) == ({}, args)


def test_verb_names_are_unique():
    names = [verb.name for verb in VERBS]
    assert len(set(names)) == len(names)
