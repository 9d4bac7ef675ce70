"""A wrong guess gets the line to write, that line runs, and `act` takes the prompt's lines."""

import linecache

import pytest

from learnetcd import Cluster, RequestError, TinyCluster, UserError, events

BOTH_EDITIONS = {
    "c.sleep(2)": "c.run(seconds=2)",
    "c.sleep(n / 4)": "c.run(seconds=n / 4)",
    "c.wait(500)": "c.run(ms=500)",
    "c.run(0.1)": "c.run(seconds=0.1)",
    "c.run('50 ms')": "c.run(ms=50)",
    "c.run(secs=1)": "c.run(seconds=1)",
    "c.time_out('S2')": 'c["S2"].campaign()',
    "c['S3'].timeout()": "c['S3'].campaign()",
    "c.crash(2, 3)": 'c["S2"].crash(); c["S3"].crash()',
    "c.kill(c.leader)": "c.leader.crash()",
    "c.crash(n)": 'c[f"S{n}"].crash()',
    "c.partition('1|23')": 'c.partition(["S1"], ["S2", "S3"])',
    "c.partition([1], [2, 3])": 'c.partition(["S1"], ["S2", "S3"])',
    "c.partition(12, 3)": 'c.partition(["S1", "S2"], ["S3"])',
    "c.partition([['S1'], ['S2']])": 'c.partition(["S1"], ["S2"])',
    "c.partition(*['13', '2'])": 'c.partition(["S1", "S3"], ["S2"])',
    "c.cut('2|13')": 'c.partition(["S2"], ["S1", "S3"])',
    "c.disconnect('S2')": 'c.isolate("S2")',
    "c.isolate(['S1', 'S2'])": 'c.isolate("S1"); c.isolate("S2")',
    "c.leader.isolate()": "c.isolate(c.leader)",
    "c.heal('1>3')": 'c.heal("S1", "S3")',
    "c.put('x', 1)": 'c.put("x", "1")',
    "c.put('x', n + 1)": 'c.put("x", str(n + 1))',
    "c.set('x=a b')": 'c.put("x", "a b")',
    "c.cas('x', None, 2)": 'c.compare_and_swap("x", None, "2")',
    "c.watch('x', rev=n)": 'c.watch("x", revision=n)',
    "c.act('isolate S2')": 'c.isolate("S2")',
    "c.cut(1, 3)": 'c.cut("S1", "S3")',
    "c.S2": 'c["S2"]',
    "c.member(3)": 'c["S3"]',
    "c.log('S2')": 'c["S2"].log',
    "c.logs": "[member.log for member in c]",
    "c['S2'].state": 'c["S2"].role',
    "c.get('x', consistency='s', endpoints='S2')": 'c["S2"].get("x", serializable=True)',
    "c.get('S2', 'x', linearizable=False)": 'c["S2"].get("x", serializable=True)',
}
FULL_EDITION = {
    "c.cut('1>3')": 'c.cut("S1", "S3", one_way=True)',
    "c.pause('S2')": 'c["S2"].pause()',
    "c.delay('S1>S3 50 80')": 'c.act("delay S1>S3 50 80")',
    "c.delay(1, 3, ms=n)": 'c.act(f"delay S1>S3 {n}")',
    "c.delay('S3', 50)": 'c["S3"].configure(latency_ms=50)',
    "c.configure('S2', fsync=9)": 'c["S2"].configure(fsync_ms=9)',
    "c.move_leader(3)": 'c.wait_for_leader().transfer_leadership("S3")',
    "c.put('x', '{}', timeout=n)": """c.act(f"etcdctl put x '{{}}' --command-timeout={n}s")""",
    "c.add_member('S4', learner=True)": "c.add_member(learner=True)",
    "c.settle()": 'c.act("settle")',
    "c.elect(2)": 'c.act("elect S2")',
    "c.start('S2', 'empty')": 'c.act("lose disk S2"); c.act("start S2 empty")',
    "c['S2'].restart(empty=True)": 'c.act("lose disk S2"); c.act("start S2 empty")',
    "c.run('crash S2')": 'c.act("crash S2")',
    "c.get('x', '--rev=1', '--prefix')": 'c.get("x", revision=1, prefix=True)',
    "c.put('x', 'a b', timeout=3)": """c.act("etcdctl put x 'a b' --command-timeout=3s")""",
    "c.compaction(rev=1)": "c.compact(revision=1)",
    "c.lease_grant(ttl=5)": "c.grant_lease(ttl_s=5)",
    "c.txn(compare=[], success=[])": "c.txn(when=[], then=[])",
    "c.member_list()": 'c.act("etcdctl member list")',
    "c.status()": 'c.act("etcdctl endpoint status --cluster")',
}


def follow_advice(cluster, guess, *, has_source=True):
    """Make a guess, run the lines that its error suggests, and return them."""
    if cluster.wait_for_leader() != "S1":
        cluster.run(ms=100)
        cluster["S1"].campaign()
    cluster.run(ms=100)
    variables = {"c": cluster, "cluster": cluster, "n": 2, "Cluster": Cluster}
    filename = f"guess {guess} {has_source}"
    if has_source:
        linecache.cache[filename] = (len(guess), None, [guess], filename)
    with pytest.raises((UserError, AttributeError)) as raised:
        exec(compile(guess, filename, "exec"), variables)
    lines = [line.strip() for line in str(raised.value).splitlines() if line.startswith("    ")]
    exec("\n".join(lines), variables)
    return "; ".join(lines)


@pytest.mark.parametrize(("guess", "line"), (BOTH_EDITIONS | FULL_EDITION).items())
def test_a_guess_gets_a_line_that_runs(guess, line):
    assert follow_advice(Cluster(3), guess) == line


@pytest.mark.parametrize(("guess", "line"), (BOTH_EDITIONS | FULL_EDITION).items())
def test_the_tiny_edition_names_cluster_only_for_what_it_lacks(guess, line):
    if guess in FULL_EDITION:
        line = f"from learnetcd import Cluster; c = Cluster(3); {line}"
    assert follow_advice(TinyCluster(), guess) == line


def test_the_tiny_edition_translates_a_typed_line():
    assert follow_advice(TinyCluster(), "c.act('time out S2')") == 'c["S2"].campaign()'
    assert follow_advice(TinyCluster(), "c.etcdctl('put x 1')") == 'c.put("x", "1")'


def test_without_source_the_line_has_the_values_or_is_an_example():
    assert follow_advice(Cluster(3), "c.put('x', n)", has_source=False) == 'c.put("x", "2")'
    assert follow_advice(Cluster(3), "c.sleep(5)", has_source=False) == "c.run(seconds=1)"


def test_a_setting_of_the_whole_cluster_says_where_it_belongs():
    lines = follow_advice(Cluster(3), "c['S2'].configure(election_timeout_ms=(300, 400))")
    assert lines == "c = Cluster(election_timeout_ms=(300, 400)); c['S2'].configure(clock_rate=2)"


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
