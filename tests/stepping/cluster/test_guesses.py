"""A wrong guess gets an example, that example runs, and `act` takes the prompt's lines."""

import re

import pytest

from learnetcd import Cluster, RequestError, TinyCluster, UserError, events
from learnetcd.hooks.guesses import examples
from learnetcd.stepping.cluster.settings import CONFIG_SETTINGS, MAIN_SETTINGS

BOTH_EDITIONS = {
    "c.sleep(10)": "c.run(seconds=2)",
    "c.run(secs=1)": "c.run(seconds=2)",
    "c.time_out('S3')": 'c["S1"].campaign()',
    "c['S3'].timeout()": 'c["S3"].campaign()',
    "c.crash(2, 3)": 'c["S1"].crash()',
    "c.partition('12|3')": 'c.partition(["S1"], ["S2", "S3"])',
    "c.leader.isolate()": 'c.isolate("S2")',
    "c.cut('1>3')": 'c.cut("S1", "S3")',
    "c['S3'].set('x=a')": 'c["S3"].put("x", "1")',
    "c.watch('x', rev=5)": 'c.watch("x", revision=2)',
    "c.s3": 'c["S3"]',
    "c.log('S2')": 'c["S1"].log',
    "c.logs": "[member.log for member in c]",
    "c['S3'].state": 'c["S3"].role',
    "c.get('x', consistency='s')": 'c["S1"].get("x", serializable=True)',
    "c.pause('S2')": 'c["S1"].pause()',
}
FULL_EDITION = {
    "c.delay(1, 3)": 'c.act("delay S1>S3 50")',
    "c['S3'].restart(empty=True)": 'c.act("lose disk S3"); c.act("start S3 empty")',
    "c.get('x', timeout=3)": 'c.act("etcdctl get x --command-timeout=3s")',
}
PREPARATIONS = {
    "restart": "c['S1'].crash()",
    "resume": "c['S1'].pause()",
    "revoke_lease": "lease = c.grant_lease(5)",
}


def follow_advice(cluster, guess, preparation=""):
    """Make a guess, run the lines that its error suggests, and return them."""
    if cluster.wait_for_leader() != "S2":
        cluster.run(ms=100)
        cluster["S2"].campaign()
    cluster.run(ms=100)
    variables = {"c": cluster, "cluster": cluster, "Cluster": Cluster}
    exec(preparation, variables)
    with pytest.raises((UserError, AttributeError)) as raised:
        exec(guess, variables)
    lines = [line.strip() for line in str(raised.value).splitlines() if line.startswith("    ")]
    exec("\n".join(lines), variables)
    return re.sub(r"\bcluster\b", "c", "; ".join(lines))


@pytest.mark.parametrize(("guess", "line"), (BOTH_EDITIONS | FULL_EDITION).items())
def test_a_guess_gets_a_line_that_runs(guess, line):
    assert follow_advice(Cluster(3), guess) == line


@pytest.mark.parametrize(("guess", "line"), (BOTH_EDITIONS | FULL_EDITION).items())
def test_the_tiny_edition_names_cluster_only_for_what_it_lacks(guess, line):
    if guess in FULL_EDITION:
        line = f"from learnetcd import Cluster; c = Cluster(3); {line}"
    assert follow_advice(TinyCluster(), guess) == line


@pytest.mark.parametrize("names", examples.METHODS)
def test_the_example_of_each_method_runs(names):
    guess = f"c.{names.split()[-1]}('S2', nonsense=1)"
    assert follow_advice(Cluster(3), guess, PREPARATIONS.get(names.split()[0], ""))


@pytest.mark.parametrize(
    ("table", "guess"),
    [
        (examples.OPTIONS, "c.get('x', {}=1)"),
        (examples.CLUSTER_ATTRIBUTES, "c.{}"),
        (examples.MEMBER_ATTRIBUTES, "c['S2'].{}"),
    ],
)
def test_the_example_of_each_option_and_attribute_runs(table, guess):
    for names in table:
        assert follow_advice(Cluster(3), guess.format(names.split()[0]))


def test_wrong_arguments_get_the_signature():
    with pytest.raises(TypeError, match="It takes sender, receiver and one_way="):
        Cluster(3).cut("1>3")


@pytest.mark.parametrize("duration", [0.1, "50 ms"])
def test_an_ambiguous_duration_gets_both_units(duration):
    with pytest.raises(UserError, match=r"ms=500.*seconds="):
        Cluster(3).run(duration)


def test_an_error_about_the_clusters_state_gets_no_example():
    with pytest.raises(UserError) as raised:
        Cluster(3).wait_for_leader().campaign()
    assert "example" not in str(raised.value)


def test_a_setting_of_the_whole_cluster_says_where_it_belongs():
    lines = follow_advice(Cluster(3), "c['S2'].configure(election_timeout_ms=(300, 400))")
    assert lines.startswith("c = Cluster(election_timeout_ms=(300, 400))")


def test_the_table_of_settings_has_every_main_one_and_no_unknown_one():
    assert {*MAIN_SETTINGS} <= {*examples.SETTINGS.split()} <= {*MAIN_SETTINGS, *CONFIG_SETTINGS}


def test_a_transaction_in_words_gets_the_import():
    assert "import Key" in follow_advice(Cluster(3), "c.txn(when=['x=1'], then=['put x 2'])")


def test_a_guess_is_no_alias_and_keeps_its_exception():
    cluster = Cluster(3)
    assert not hasattr(cluster, "sleep")
    with pytest.raises(TypeError):
        cluster.cut("1>3")


def test_the_error_of_a_hook_is_not_taken_for_a_guess():
    cluster = Cluster(3)
    cluster.on(events.BecameLeader, lambda event: len(1))
    with pytest.raises(TypeError, match=r"^object of type .int. has no len"):
        cluster.put("x", "1")


def test_a_printed_request_shows_its_outcome():
    cluster = Cluster(3)
    cluster.put("x", "1")
    assert "returned '1'" in str(cluster.get("x", wait=False).wait())
    cluster.isolate("S1")
    assert "timed out" in str(cluster["S1"].get("x", wait=False).wait())


def test_act_mixes_scene_commands_and_the_shell():
    cluster = Cluster(3)
    output = cluster.act("""
        elect S1
        Ann$ etcdctl put x 1 && sleep 1
        delay S1>S3 50
        restart S2
        crash S1; sleep 5
        etcdctl --endpoints=S3 get x
    """)
    assert output.split() == ["OK", "x", "1"]
    with pytest.raises(RequestError):
        cluster.act("etcdctl --endpoints=S1 get x")


def test_a_printed_cluster_says_why_a_member_has_stopped_itself():
    cluster = Cluster(3)
    cluster.act("elect S1\nlose disk S3\nstart S3 empty\nsleep 1")
    assert "out of range" in str(cluster)


@pytest.mark.parametrize(
    ("written", "value"), [("1", "1"), ("1 # why", "1"), ("it's", "it's"), ('"a\nb"', '"a b"')]
)
def test_a_scene_command_ends_with_its_line(written, value):
    cluster = Cluster(3)
    cluster.act("elect S1")
    cluster.act(f"put S1 x={written}\nsettle\n# then\ncrash S3").wait()
    assert (cluster["S1"].store, cluster["S3"].running) == ({"x": value}, False)


@pytest.mark.parametrize("before", ["", "Ann: ", "sleep 1\n"])
def test_act_refuses_a_command_after_a_put_at_a_member(before):
    cluster = Cluster(3)
    with pytest.raises(UserError):
        cluster.act(f"{before}put S1 x=1; crash S3")
    assert (cluster.now_ms, cluster["S3"].running) == (0, True)


@pytest.mark.parametrize(
    "text",
    [
        "crash S3; put S1 x=1",
        "crash S3 && Ann: put S1 x=1",
        "crash S3; get S1 x",
        "get S1 x; crash S3",
        "crash S3\nput S1 x=1 ttl:never",
        "crash S3\ncrsh S1",
    ],
)
def test_act_changes_nothing_if_any_command_is_wrong(text):
    cluster = Cluster(3)
    with pytest.raises(UserError):
        cluster.act(text)
    assert cluster._runner.world.step == 0


@pytest.mark.parametrize(
    ("written", "value"),
    [
        ('{"a": 1,\n   "b": "}"}', '{"a": 1, "b": "}"}'),
        ("[1,\n[2],\n3]", "[1, [2], 3]"),
        ("one\nand two", "one and two"),
        ("{", "{"),
    ],
)
def test_a_scene_command_continues_inside_a_bracket_or_with_and(written, value):
    cluster = Cluster(3)
    cluster.act("elect S1")
    cluster.act(f"put S1 x={written}\nsettle\ncrash S3").wait()
    assert (cluster["S1"].store, cluster["S3"].running) == ({"x": value}, False)


@pytest.mark.parametrize(
    ("text", "store"),
    [
        ("put S1 x=:(\nput S1 y=:)", {"x": ":(", "y": ":)"}),
        ("put S1 x=[\n# a comment\n  Ann: put S1 y=]", {"x": "[", "y": "]"}),
        ("put S1 x=a 'b\nput S1 y=c'", {"x": "a 'b", "y": "c'"}),
        ("put S1 x=[\netcdctl put y ]", {"x": "[", "y": "]"}),
        ("put S1 x='a\nput S1 y=b'", {"x": "'a put S1 y=b'"}),
        ("put S1 up; sleep 1", {"S1": "up"}),
        ("get S1 --prefix; get S1 S3; put x 1", {"x": "1"}),
    ],
)
def test_act_reads_each_valid_command_as_it_was_written(text, store):
    cluster = Cluster(3)
    cluster.act(f"elect S1\n{text}\nsettle")
    assert cluster["S1"].store == store


@pytest.mark.parametrize("command", ["disk S2 slow 2", "applier S2 slow 2", "put S2 y=2"])
@pytest.mark.parametrize("fsync_ms", [400, 20_000])
def test_act_does_not_wait_for_an_fsync_that_is_under_way(command, fsync_ms):
    cluster = Cluster(3)
    cluster.act(f"elect S1\ndisk S2 slow {fsync_ms}\nput S1 x=1\nrun 100ms")
    before_ms = cluster.now_ms
    cluster.act(command)
    assert cluster.now_ms == before_ms


@pytest.mark.parametrize(("fsync_ms", "waited_ms"), [(400, 400), (20_000, 0)])
def test_act_waits_for_its_own_fsync_unless_that_would_depose_the_leader(fsync_ms, waited_ms):
    cluster = Cluster(3)
    cluster.act(f"elect S1\nsettle\ndisk S1 slow {fsync_ms}")
    before_ms = cluster.now_ms
    cluster.act("put S1 x=1")
    assert cluster.now_ms - before_ms == waited_ms


def test_a_command_in_a_value_or_a_here_document_stays_text(capsys):
    cluster = Cluster(3)
    cluster.act("elect S1\nput S1 x=1; sleep 1").wait()
    assert cluster.get("x") == "1; sleep 1"
    assert "sleep 1" in capsys.readouterr().err
    assert cluster.act("cat <<END\nput S1 x=1; crash S3\nEND") == "put S1 x=1; crash S3"


def test_act_passes_input_to_a_transaction():
    assert Cluster(3).act('etcdctl txn\nversion("x") = "0"\n\nput x 1\n\n').startswith("SUCCESS")


@pytest.mark.parametrize("line", ["put S1 x=1", "put S1 x", "put S1 x=a;b"])
def test_act_prefers_the_scene_command(line):
    cluster = Cluster(3)
    cluster.act("elect S1")
    cluster.act(line).wait()
    assert list(cluster["S1"].store) == ["x"]


@pytest.mark.parametrize(
    "line", ["crsh S1", "timeout S1", "crash 1", "restart 1", "delay 1>3 50", "setle"]
)
def test_act_corrects_a_mistyped_scene_command_and_changes_nothing(line):
    cluster = Cluster(3)
    with pytest.raises(UserError, match="Did you mean"):
        cluster.act(line)
    assert cluster._runner.world.step == 0
