"""The sequence diagram, the logs and the meters, drawn without Textual.

`tests/stepping/stage/claims/diagram.py` compares the rows with the hooks of generated runs.
"""

import re
from dataclasses import replace

import pytest

from learnetcd.stepping.session.explain.subjects import Subject
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.util.text import format_ms
from learnetcd.view_model.target import Target
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.canvas import Line, fit, width_of, wrap
from learnetcd_tui.painters.caption import draw_caption
from learnetcd_tui.painters.diagram.cards import CARD_ROWS
from learnetcd_tui.painters.picture import draw_picture
from learnetcd_tui.painters.timeline import draw_timeline
from learnetcd_tui.painters.timing import duration_s
from learnetcd_tui.painters.title import draw_title
from learnetcd_tui.players.player import Player
from learnetcd_tui.theme import ASCII, span_style
from tests.stepping.stage.claims.reader import Reader
from tests.tiny_stepper.copies import play_until

ROOM = (80, 19)
"""The picture's room at 80x24."""


def played(*steps, members=0):
    """A stage after some numbers of beats, and scene commands."""
    stage = Stage(Session.open(members=members) if members else Session(new_cluster()))
    for step in steps:
        if isinstance(step, str):
            stage.session.act(step)
        else:
            for _ in range(step):
                stage.next()
    return stage


def lines_of(stage, room=ROOM, **changes):
    return draw_picture(replace(Player(stage).state(), **changes), *room)


def rows_of(stage, room=ROOM, **changes):
    return [line.text for line in lines_of(stage, room, **changes)]


def filled(lines):
    spans = (span for line in lines for span in line.spans)
    return [span.text.strip() for span in spans if span.style.endswith("-fill")]


def positions(rows, *texts):
    return [max(y for y, row in enumerate(rows) if text in row) for text in texts]


def test_no_log_has_an_entry_while_its_broadcast_is_still_on_the_way():
    stage = played(7, "put S2 y=1", "settle", "cut 1|23", "put S2 x=0", "settle", "heal", 3)
    stage.session.act("put S2 x=1")
    seconds = duration_s(stage.next().beat)
    holders = set()
    for tenth in range(int(10 * seconds)):
        state = replace(Player(stage).state(), elapsed_s=tenth / 10)
        members = state.frame.members[::2]
        holder = tuple(any(tile.text == "x=1" for tile in one.log) for one in members)
        holders.add(holder)
        if any(holder):
            rows = [line.text for line in draw_picture(state, 80, 30)]
            assert any(re.search("│◀─+ x=1 ─+●─+ x=1 ─+▶│", row) for row in rows)
    assert (False, True) in holders  # the copies take effect in different hops


def test_a_write_reads_from_top_to_bottom():
    rows = rows_of(played(7, "put S2 x=1", 2), (100, 30))
    order = positions(rows, "─ put x=1 ─", "─ x=1 ─", "saves x=1", "─ ack x=1 ─", "✓ commits x=1")
    order += positions(rows, "sent, not yet delivered", "╌ ack x=1 ╌", " Logs ", "copies of x=1")
    assert order == sorted(set(order))


def test_the_leader_saves_its_no_op():
    rows = rows_of(played(3))
    assert positions(rows, "★ elected") < positions(rows, "saves no-op")


def test_only_the_captions_evidence_is_filled():
    diagram = lines_of(played(7, "put S2 x=1", 2))[CARD_ROWS:]
    assert filled(diagram)[:2] == ["ack x=1", "✓ commits x=1"]
    assert not any("no-op" in text for text in filled(diagram))


def test_rows_fade_with_their_age():
    spans = [span for line in lines_of(played(4, "put S2 x=1"), (80, 30)) for span in line.spans]
    styles = {span.text.strip(): span.style for span in spans}
    assert [styles["times out: term 1"], styles["★ elected"]] == ["faint", "past-leader"]


def test_a_card_keeps_its_colors_whatever_the_caption_is_about():
    state = Player(played(7)).state()

    def colors(focus):
        view = replace(state.view, beat=replace(state.view.beat, focus=focus))
        cards = draw_picture(replace(state, view=view), *ROOM)[:CARD_ROWS]
        return [[span_style(span.style, False) for span in line.spans] for line in cards]

    assert colors((1,)) == colors((2,)) == colors(())


def test_idle_heartbeats_become_one_row_with_a_count():
    text = "\n".join(rows_of(played(7, 4), (80, 40)))
    assert "♥ ×4" in text
    assert text.count("♥ ack") == 2  # only those of the current beat


def test_a_long_wait_counts_the_heartbeats_that_it_leaves_out():
    stage = played(7, "cut 2|13")
    beat = stage.next().beat
    rounds = (beat.after.now_ms - beat.before.now_ms) // 100
    (count,) = set(re.findall(r"♥ ×(\d+)", "\n".join(rows_of(stage))))
    assert int(count) in (rounds, rounds + 1)


def test_an_overwritten_entry_is_named_in_the_diagram_and_beside_its_log():
    stage = played(7, "cut 2|13", "put S2 x=9", 7, "heal")
    while stage.view().beat.kind != "overwrite":
        stage.next()
    text = "\n".join(rows_of(stage))
    assert "discards x=9" in text
    assert "entry 2 was x=9" in text
    (logs,) = positions(rows_of(stage), "╭ Logs")
    diagram = lines_of(stage)[CARD_ROWS:logs]
    assert [text for text in filled(diagram) if " " in text] == []
    spans = [span for line in diagram for span in line.spans if "discards" in span.text]
    assert [span.style for span in spans] == ["bad"]


def lane_names(run):
    return re.findall(r"╭ (S\d)", rows_of(run)[0])


def test_each_side_is_together_and_a_wall_stops_messages():
    rows = rows_of(played(7, "cut 2|13", 1))
    (wall,) = (x for x, glyph in enumerate(rows[1]) if glyph == "╏")
    assert "cut off" in rows[CARD_ROWS - 1][:wall]
    passing, doomed = (row for row in rows if "vote?" in row)
    assert passing.index("◁") > wall
    assert doomed.index("✕") == wall


@pytest.mark.parametrize("edition", ["full", "tiny"])
def test_the_lanes_are_out_of_order_only_during_a_partition(edition):
    if edition == "full":
        run = played(7, "cut 2|13", "heal", 3)
    else:
        run = open_run()
        run.perform(Command("partition", groups=(("S2",),)))
        for verb in ("heal", "next", "next", "next"):
            run.perform(Command(verb))
    assert lane_names(run) == ["S1", "S2", "S3"]
    run.seek([stop.kind for stop in run.view().stops].index("heal"))
    assert any("healed (the members are drawn in order again)" in row for row in rows_of(run))
    run.back()
    assert lane_names(run) == ["S2", "S1", "S3"]
    assert any("S2 | S1 S3 (S2 is now drawn on the left)" in row for row in rows_of(run))
    run.back()
    assert lane_names(run) == ["S1", "S2", "S3"]


@pytest.mark.parametrize("cut", ["3|12", "1|23", "1>3"])
def test_lanes_stay_in_place_if_they_can(cut):
    assert lane_names(played(7, f"cut {cut}")) == ["S1", "S2", "S3"]


def test_an_earlier_partition_that_does_not_fit_the_order_has_no_wall():
    rows = rows_of(played(7, "cut 2|13", 1, "heal", "cut 1|23"), (80, 40))
    latest, healed = positions(rows, "partition: ", "healed")
    wall = rows[1].index("╏")
    assert [rows[latest][wall], rows[latest + 2][wall]] == ["╏", "✕"]  # a title is between them
    earlier = "".join(rows[CARD_ROWS:healed])
    assert "✕" in earlier
    assert "╏" not in earlier


def test_a_message_that_a_partition_overtakes_ends_at_the_wall():
    rows = rows_of(played(7, "put S2 x=1", "cut 2|13"))
    assert [row.index("✕") for row in rows if "✕" in row] == [rows[1].index("╏")] * 2


@pytest.mark.parametrize("sides", ["12|345", "13|245", "1|23|45"])
def test_each_wall_is_on_a_link_that_is_cut(sides):
    stage = played(f"cut {sides}", members=5)
    spans = [span for line in lines_of(stage) for span in line.spans]
    walls = {span.target.link for span in spans if "╏" in span.text}
    assert len(walls) == sides.count("|")
    assert walls <= stage.session.history.timeline.world.cuts


def test_a_one_way_cut_has_a_row_and_stays_in_the_title():
    stage = played(7, "cut 1>3")
    assert any("╌ cut: S1→S3 ╌" in row for row in rows_of(stage))
    for _ in range(12):
        stage.next()
    assert "[cut: S1→S3]" in draw_title(Player(stage).state(), 80)[0].text


def test_the_meter_shows_the_responses_that_are_on_their_way():
    text = "\n".join(rows_of(played(2)))
    assert "S2 counts votes in term 1" in text
    assert text.count("vote coming") == 2
    assert "1 of 3: needs 1 more" in text
    assert "coming" not in "\n".join(rows_of(played(2, "cut 2|13")))


@pytest.mark.parametrize("members", range(1, 8))
def test_every_member_and_its_log_is_visible_at_80_by_24(members):
    rows = rows_of(played("elect S1", "put S1 x=1", "settle", members=members))
    assert (rows[1].count("leader"), rows[1].count("foll")) == (1, members - 1)
    assert sum(bool(re.match(r"│ S\d.* t1 ", row)) for row in rows) == members


@pytest.mark.parametrize("members", [3, 7])
def test_every_message_under_way_can_be_selected_and_is_then_visible(members):
    stage = played(2, members=members)
    player = Player(stage)
    messages = stage.view().beat.after.messages
    seen = set()
    for _ in messages:
        player.select_neighbor(-1)
        lines = draw_picture(player.state(), 80, 10)
        (span,) = (span for line in lines for span in line.spans if span.style == "focus")
        seen.add(span.target.name)
    assert seen == {message.id for message in messages}


def test_every_row_can_be_selected_and_is_then_visible():
    stage = played(7, "put S2 x=1", "crash S2", 4, "cut 1|23", 2)
    player = Player(stage)
    selected = []
    player.select_neighbor(-1)
    while player.selected.kind != "member":
        spans = [span for line in draw_picture(player.state(), *ROOM) for span in line.spans]
        selected.append("".join(span.text for span in spans if is_selection(span, player.selected)))
        player.select_neighbor(-1)
    assert all(selected)
    assert selected[-1] == "▸times out: term 1◂"
    assert {"▸✕ crashed◂", "▸partition: S1 | S2 S3◂"} <= set(selected)


def is_selection(span, target):
    return span.style.endswith("focus") and span.target == target


def test_the_history_fills_a_tall_screen_and_scrolls_to_its_start():
    stage = played(7, *["put S2 x=1", 3] * 6)
    assert all(row.strip(" │┃") for row in rows_of(stage, (200, 50))[:38])
    assert "times out" in rows_of(stage, scrolled=1000)[CARD_ROWS + 1]


def test_three_clients_have_lanes_of_their_own():
    requests = [f"{name}: put S1 {name}=1" for name in ("Ann", "Bob", "Cy")]
    rows = rows_of(played("elect S1", "settle", *requests, members=7))
    assert rows[0].split()[:3] == ["Ann", "Bob", "Cy"]
    assert rows[0].count("S") == 7


def test_figure_7_fits():
    table = "1 1 1 4 4 5 5 6 6 6/1 1 1 4 4 5 5 6 6/1 1 1 4/1 1 1 4 4 5 5 6 6 6 6"
    table += "/1 1 1 4 4 5 5 6 6 6 7 7/1 1 1 4 4 4 4/1 1 1 2 2 2 3 3 3 3 3"
    controller = Controller(Session.open())
    controller.do("logs", table)
    stage = controller.stage
    stage.show("raft")
    last_log = next(row for row in rows_of(stage) if row.startswith("│ S7 "))
    assert "".join(re.findall(r"t(\d)", last_log)).endswith("122233333")


@pytest.mark.parametrize(
    ("scene", "label"),
    [("dead-member-counts", "not started"), ("one-change-at-a-time", "not added")],
)
def test_a_member_that_takes_no_part_is_labeled(scene, label):
    stage = Stage.open(scene, api="scene")
    stage.seek(3)
    assert label in rows_of(stage)[1]


def test_a_member_that_has_not_started_cannot_be_clicked():
    stage = Stage.open("grow-from-one", api="scene")
    stage.seek(2)
    line = lines_of(stage)[1]
    assert line.target_at(line.text.index("not started")) is None


def test_each_timer_shows_the_time_that_is_left():
    stage = played()
    stage.next()  # the opening has a panel for them
    expected = [member.timer_ms / 1000 for member in stage.view().beat.after.members]
    assert list(map(float, re.findall(r"(\d\.\d)s", rows_of(stage)[2]))) == [
        round(seconds, 1) for seconds in expected
    ]


def test_timers_drain_and_then_arrows_grow_while_no_row_moves():
    stage = played(1)
    beat = stage.view().beat
    frames = [rows_of(stage, elapsed_s=duration_s(beat) * part / 10) for part in range(10)]
    assert len({rows[2] for rows in frames[:5]}) == 5
    (y,) = positions(rows_of(stage), "vote?")
    lengths = [rows[y].count("╌") + 5 * rows[y].count("vote?") for rows in frames]
    assert lengths[4] == 0 < lengths[6] < lengths[9]
    assert len({tuple(positions(rows, "not yet delivered")) for rows in frames[6:]}) == 1


def test_a_selected_message_is_described_below_the_caption():
    player = Player(played(1))
    player.select(Target("flight", name="2-1-1-0"))
    assert draw_caption(player.state())[-1].text == "The message from S2 to S1 is selected."


def test_wide_and_control_characters_in_a_value_keep_the_rows_aligned():
    stage = Stage.open("one-write", api="scene")
    stage.session.full().put(2, "鍵", "値値値値\x1b[31m")
    for part in range(10):
        elapsed_s = duration_s(stage.view().beat) * part / 10
        lines = lines_of(stage, (61, 12), elapsed_s=elapsed_s)
        assert {line.width for line in lines[:CARD_ROWS]} == {61}
        assert not any("\x1b" in line.text for line in lines)


@pytest.mark.parametrize("seed", range(4))
def test_any_generated_run_is_drawn_within_its_room_and_in_ascii(seed):
    reader = Reader(seed)
    for _ in reader.play():
        state = Player(reader.stage).state()
        if state.view.beat.board:
            continue
        for width, height in (60, 5), ROOM:
            halfway = replace(state, elapsed_s=duration_s(state.view.beat) / 2)
            lines = draw_picture(state, width, height) + draw_picture(halfway, width, height)
            assert len(lines) <= 2 * height
            assert all(line.text.translate(ASCII).isascii() for line in lines)


def test_lines_measure_and_cut_text_by_columns():
    assert Line("S1 leads").add(" term 2").fit(11).text == "S1 leads t…"
    assert Line("S1").fit(4).text == "S1  "
    assert width_of("键=1") == 4
    assert fit("键值存储", 5) == "键值…"
    assert wrap("S1 leads term 2", 9) == ["S1 leads", "term 2"]
    assert format_ms(1240) == "1,240 ms"


def test_a_short_entry_leaves_its_room_to_a_long_one():
    rows = rows_of(played(7, "put S2 /services/web/node1=10.0.0.1:8080", 2))
    logs = rows[positions(rows, " Logs ")[0] + 1 :][:3]
    assert all("no-op ✓" in row and "/services/web/node1=10.0.0.1:8080" in row for row in logs)


def test_a_long_note_covers_no_other_lifeline():
    stage = played(7, "put S2 /services/web/node1=10.0.0.1:8080")
    for _ in range(2):
        stage.session.forward()
        notes = [row for row in rows_of(stage) if "saves" in row and "8080" in row]
        assert notes
        assert all(row.count("│") + row.count("┃") == 3 for row in notes)


def test_lost_heartbeats_fold_while_a_read_waits():
    rows = rows_of(played(7, "partition 2|13", "v3 get S2 x", 2), (120, 60))
    assert any("♥ ×" in row for row in rows)
    assert 0 < sum("still leader?" in row for row in rows) <= 2


@pytest.mark.parametrize("sides", ["3|12", "1|23"])
def test_an_arrow_that_ends_at_a_wall_names_a_distant_receiver(sides):
    rows = rows_of(played(f"partition {sides}", "time out S3"))
    assert [row for row in rows if re.search("to S1 ✕.*vote\\?", row)]


def test_pending_messages_keep_their_order_on_a_link():
    stage = played(7, "put S2 x=1", 2, "put S2 x=2")
    rows = rows_of(stage, (100, 40))
    assert positions(rows, "╌ commit x=1 ╌") < positions(rows, "╌ x=2 ╌")


def test_a_crash_says_which_request_gets_no_response():
    rows = rows_of(played(7, "put S2 x=1", "put S2 x=2", "crash S2"), (120, 40))
    assert any("no response to put x=1" in row for row in rows)


def selections(stage):
    """The state of the screen with each row of the diagram selected."""
    player = Player(stage)
    for row in player.state().history.diagram(100).rows:
        for mark in row.marks:
            player.selected = Target.of_mark(mark)
            yield player.state()


def test_a_selected_row_is_the_only_subject():
    stage = played(7, "put S2 x=1", 2)
    assert any("counts copies" in row for row in rows_of(stage, (120, 34)))
    for state in selections(stage):
        lines = draw_picture(state, 120, 34)
        assert not any("counts copies" in line.text for line in lines)
        assert not any("subject" in span.style for line in lines for span in line.spans)


@pytest.mark.parametrize("width", [72, 80, 120])
def test_a_selected_heartbeat_of_a_round_has_one_label(width):
    stage = played(7, "partition 2|13", "v3 get S2 x", "run 150 ms")
    rows = [line.text for state in selections(stage) for line in draw_picture(state, width, 60)]
    selected = [row for row in rows if "▸♥" in row]
    assert selected
    for row in selected:
        assert not re.search(r"[\w♥?]▸|◂[\w?]", row)


def test_a_member_that_has_forgotten_its_commit_index_has_no_check_marks():
    rows = rows_of(played(7, "crash S1", "restart S1"), (120, 34), selected_member=1)
    (row,) = (row for row in rows if row.startswith("│ S1 "))
    assert re.search(r"no-op +│ +0", row)


def test_healing_a_sound_network_draws_nothing():
    assert not any("healed" in row for row in rows_of(played(7, "heal")))


def test_the_tiny_edition_names_overlapping_requests_and_counts_their_entries():
    run = open_run()
    play_until(run, "idle")
    for value in "12":
        run.perform(Command("put", "S1", key="x", value=value))
    play_until(run, "idle")
    text = "\n".join(rows_of(run, (160, 120), scrolled=1000))
    assert "(to put x=1)" in text
    assert "─ entries 2–3 ─" in text


def test_with_a_rule_off_no_view_predicts_the_fate_of_a_conflicting_entry():
    stage = Stage.open("fig8", api="scene")
    stage.show("raft")
    session = stage.session
    texts = []
    while session.steps_ahead:
        beat = stage.next().beat
        texts += [beat.why, *rows_of(stage), *(meter.text for meter in beat.after.meters)]
        texts += [client.truth for client in session.view().clients]
        texts.append(session.why_not(Subject.entry(3, 1)).title)
    assert any("could survive" in text for text in texts)
    assert not [text for text in texts if re.search(r"will be overwritten(?! if)|: cannot", text)]


def test_the_timeline_does_not_announce_a_leader_in_the_middle_of_its_beat():
    stage = Stage.open("fig8", api="scene")
    role = ""
    while role != "leader":
        stage.session.forward()
        state = Player(stage).state()
        role = state.view.beat.after.members[2].role
        (labels,) = draw_timeline(state, 200, 1)
        assert (" S3 leads " in labels.text) == (role == "leader")


def test_rows_that_the_user_scrolls_back_to_are_not_faint():
    def faint_text(lines):
        return [span.text for line in lines for span in line.spans if "faint" in span.style]

    stage = played(7, *["put S2 x=1", 3] * 3)
    assert faint_text(lines_of(stage, (80, 40)))
    assert faint_text(lines_of(stage, scrolled=1000)) == []
