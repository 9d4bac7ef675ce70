"""The tiers of the test suite. `conftest.py` selects and enforces them.

    units      use no process or socket                  make test ARGS='--tier units'
    quick      those that are listed in QUICK            make test
    slow       all others                                make test ARGS='--tier slow'
    periodic   those that are listed in periodic.txt     .ci/run periodic
    long       further seeds and combinations            make long

A periodic test is never quick. `.ci/run` runs the quick and the slow tests that are not periodic.
Each entry below is a prefix of `path::name`, relative to this folder.
"""

import os
from pathlib import Path
from zlib import crc32

IS_LONG = bool(os.environ.get("LEARNETCD_EVERY_RUN"))
"""Whether to run every case, as `make long` does."""

UNITS = (
    "etcd/api_v2/",
    "etcd/api_v3/",
    "etcd/history/",
    "etcd/kubernetes/",
    "etcd/member/",
    "etcd/paper/",
    "etcd/peer/",
    "etcd/raft/",
    "etcd/storage/",
    "etcd/store_v2/",
    "etcd/store_v3/",
    "etcd/wire/",
    "stepping/cluster/",
    "stepping/playground/",
    "stepping/prompt/",
    "stepping/scenarios/",
    "stepping/session/",
    "stepping/simulator/",
    "stepping/stage/",
    "test_architecture.py",
    "test_units.py",
    "truth/",
    "views/controller/",
    "views/figures/",
)
"""The folders and files that hold unit tests. A test marked `outside` is not one."""

STUDENT_CODE = "student_code"
"""The tests of a learner's code, which replaces parts of the plain source."""

SYSTEM_PROGRAMS = {
    "bwrap",
    "chromium",
    "curl",
    "dot",
    "etcd",
    "etcdctl",
    "graphviz-pure",
    "jq",
    "node",
    "npm",
    "pgrep",
    "ps",
    "tmux",
}
"""Programs that a fresh machine may lack, so a quick test must not run them."""

QUICK = (
    # A sample of the core, which rarely changes.
    "checks/test_mutants.py::test_a_mutant_applies",
    "etcd/api_v2/test_cases.py",
    "etcd/member/test_v3.py",
    "etcd/paper/",
    "etcd/storage/test_storage.py",
    "etcd/store_v3/test_cases.py",
    "stepping/simulator/test_recording.py",
    "tiny/test_raft.py",
    "tiny/test_wal.py",
    # The stage and the views, which change most often.
    "stepping/tiny_code/test_random_runs.py",
    "stepping/stage/captions/",
    "stepping/stage/focus/test_subjects.py",
    "stepping/stage/model/test_member_map.py",
    "stepping/stage/model/test_message_labels.py",
    "views/controller/test_box_walk.py::test_each_press_adds",
    "views/controller/test_menu.py",
    "views/controller/test_pages.py",
    "views/figures/test_exports.py::test_a_picture_comes_as_svg",
    "views/figures/test_exports.py::test_invalid_options",
    "views/figures/test_exports.py::test_shiviz",
    "views/figures/test_whole_scene.py",
    "views/widgets/test_stage.py",
    # The three uses: the TUI, the course and the lectures.
    "tui/test_actions.py",
    "tui/test_main_uses.py::test_the_election_lecture",
    "tui/test_main_uses.py::test_the_tui",
    "tui/test_screen.py::test_a_commit_and_a_partition",
    "tui/test_screen.py::test_the_manual",
    "lessons/test_chapter_commands.py",
    "lessons/test_lesson.py",
    "stepping/cluster/test_manual.py",
    "tiny_stepper/test_cluster.py::test_an_example_of_the_manual",
    "lectures/test_lecture_app.py::test_a_show_of_hands_is_explained",
    "lectures/test_presentation.py",
    "lectures/test_room",
    # The project's own rules.
    "book/test_manual.py",
    "cli/test_help.py",
    "test_architecture.py",
    "test_units.py",
    "test_waiting_rules.py",
)
"""Cheap tests that need only the extra `test`. CONTRIBUTING.md gives their duration."""

LONG = (
    "book/test_book.py::test_the_whole_book",
    "checks/raft_lab/test_designs.py::test_each_mutant_that_is_listed_as_harmless",
    "checks/raft_lab/test_stages.py::test_the_variations_that_some_mistakes_build_on",
    "lab/test_class_proxy.py::test_a_class_votes_through_a_proxy[root",
    "lab/test_stage.py::test_the_stage_is_small_readable_and_steady[1366",
    "lessons/test_last_notebook.py::test_the_cell_of_the_project_pre_vote_shows_its_reward",
    # These run only etcd's own programs, to confirm the recordings that ours are compared with.
    "oracle/test_ctl_cases.py::test_auth_command_output_matches_the_recording[theirs on theirs",
    "oracle/test_ctl_cases.py::test_output_matches_the_recording[theirs",
    "oracle/test_ctl_cases.py::test_three_member_output_matches_the_recording[theirs",
    "oracle/test_ctl_cases.py::test_tls_command_output_matches_the_recording[theirs on theirs",
    "oracle/test_their_responses.py",
    "oracle/test_their_v3_responses.py",
    "oracle/test_truth.py",
    "oracle/test_v3_ctl_cases.py::test_etcdctl_output_matches_the_recording[on theirs",
    "tiny_stepper/test_projects.py::test_all_projects_together",
    "tiny_stepper/test_projects.py::test_saving_replays",
    "tiny_stepper/test_scenarios.py::test_another_correct_raft",
)
"""Only `make long` runs these."""

SAMPLED = {
    "checks/raft_lab/test_designs.py::test_a_variation_passes_the_scripted_tests": 4,
    "checks/raft_lab/test_designs.py::test_no_variation_hides_a_mistake": 4,
    "checks/raft_lab/test_stages.py::test_a_mistake_fails_first_in_its_own_stage": 4,
    "checks/test_swarm.py::test_correct_code_raises_no_alarm": 2,
    "etcd/member/test_v3_backlog.py::test_watchers_get_the_same_events_with_any_limit": 3,
    "lab/test_class.py::test_every_question_fits_a_phone_and_a_laptop": 4,
    "lab/test_class.py::test_the_boards_of_a_scene_share_one_large_scale": 3,
    "lectures/test_class_record.py::test_a_lecture_resumes_after_each_part": 8,
    "lessons/test_etcd_client.py::test_a_solution_of_another_design_passes": 4,
    "lessons/test_pages.py::test_every_page_of_every_chapter_opens": 4,
    "recipes/test_plays.py::test_a_naive_recipe_breaks_under_exactly_the_listed_faults": 3,
    "stepping/cluster/test_events.py::test_a_hook_sees_what_the_trace_lists": 3,
    "tiny_stepper/test_projects.py::test_a_correct_design": 2,
    "tiny_stepper/test_projects.py::test_a_wrong_design": 5,
    "tiny_stepper/test_scenarios.py::test_another_correct_wal": 6,
    "tui/test_first_run.py::test_the_tour_survives_common_keys_in_any_order": 4,
    "views/widgets/test_features_together.py::test_a_user_mixes_features": 3,
}
"""CI runs every nth case of these tests, and `make long` runs all."""

SAMPLED_BY_NAME = {
    "stepping/simulator/disks/test_file_disk.py::test_a_scene_is_the_same": 8,
    "stepping/stage/pictures/test_disk_and_member_pictures.py::test_a_scene_of_any_kind": 3,
    "stepping/stage/test_stage.py::test_the_beats_of_a_scene_cover_its_run": 3,
}
"""The same for tests of scenes, where a new scene must not change which others CI runs."""

PERIODIC_LINES = (Path(__file__).parents[1] / "periodic.txt").read_text("utf-8").splitlines()
PERIODIC = tuple(line for line in PERIODIC_LINES if line and not line.startswith(("#", "!")))
NOT_PERIODIC = tuple(line.removeprefix("!") for line in PERIODIC_LINES if line.startswith("!"))


def sample_by_name(names, interval: int) -> list[str]:
    """About one name in `interval`. Whether a name is chosen does not depend on the others."""
    return [name for name in names if crc32(name.encode()) % interval == 0]


def is_periodic(name: str) -> bool:
    return name.startswith(PERIODIC) and not name.startswith(NOT_PERIODIC)


QUICK_LIMIT_S = 10
SLOW_LIMIT_S = 15
SAMPLE_LIMIT_S = 60
PERIODIC_LIMIT_S = 180
"""A test that takes more CPU time than its limit is reported, but still passes.

Samples are the exceptions in periodic.txt, which every change runs although they are expensive.
"""
