"""The tiers of the test suite. `conftest.py` selects and enforces them.

    units    use no process or socket                     make units
    quick    everything that is not slow, units included  make test
    slow     take long, or need a system package          make test-all

CI runs the quick tier and then the slow one, so every test runs.
"""

UNITS = {
    *("core", "etcd", "history", "paper", "scenarios", "session", "simulator"),
    *("controller", "figures", "playground", "prompt", "python_api", "stage", "truth"),
    *("test_architecture.py", "test_units.py"),
}
"""The folders and files that hold unit tests. A test marked `outside` is not one."""

STUDENT_CODE = "student_code"
"""The tests of a learner's code, which replaces parts of the plain source."""

SYSTEM_PROGRAMS = {"chromium", "curl", "etcd", "etcdctl", "node", "npm", "pgrep", "ps", "tmux"}
"""Programs that a fresh machine may lack, so a quick test must not run them."""

SLOW = (
    # These have make targets of their own.
    "real_kubernetes/",
    "lab/",
    "oracle/",
    # These need a system package.
    "ctl/test_v3.py::test_output_matches_the_recording[snapshot]",
    "ctl/test_v3_locks.py::test_invalid_election_requests_return_etcd_errors",
    "lessons/test_sandbox.py",
    "recipes/test_demo_command.py",
    "tui/test_live.py",
    "tui/test_stage.py::test_learnetcd_tui_opens_on_the_stage",
    "tui/test_terminal.py",
    # These run many simulations.
    "client/test_v3_client.py",
    "client/test_watch.py",
    "etcd/disk/test_crashes.py",
    "recipes/test_plays.py",
    "scenarios/test_broken.py",
    "stage/test_debriefs.py::test_only_the_lines_of_the_repair_get_credit_and_its_result_lasts",
    "stage/test_disk_and_member_pictures.py::test_a_scene_of_any_kind_can_be_drawn",
    "student_code/test_adapters.py",
    "student_code/test_divergence.py",
    "simulator/disks/test_file_disk.py",
    "raft_lab/",
    "verification/",
    "bench/",
    # These work through the whole course.
    "lectures/test_class_record.py",
    "book/test_api_reference.py",
    "book/test_book.py",
    "book/test_listing_runs.py",
    "book/test_site.py",
    "lessons/test_chapters.py",
    "lessons/test_chapters_with_servers.py",
    "lessons/test_command.py",
    "lessons/test_experiments.py",
    "lessons/test_grading_process.py",
    "lessons/test_notebooks.py::test_a_stored_notebook_has_the_cells_of_its_chapter",
    "lessons/test_notebooks.py::test_every_cell_runs_from_top_to_bottom",
    "lessons/test_notebooks.py::test_lab_writes_notebooks_into_the_lesson_folder",
    "lessons/test_pages.py",
    "book/test_printed_book.py",
    "lessons/test_saved_work.py",
    "lessons/test_the_tiny_edition.py",
    "tui/test_play_everything.py",
    "widgets/test_features_together.py",
    "test_shipped_runs.py",
    # These wait for real processes.
    "cluster/",
    "ctl/test_etcdctl.py",
    "ctl/test_guides.py",
    "ctl/test_v3_bad_members.py",
    "ctl/test_on_our_server.py",
    "ctl/test_v3_snapshot_files.py",
    "examples/",
    "server/local/test_local_cluster.py",
    "server/test_bad_input.py",
    "server/test_bad_input_layers.py",
    "server/test_cluster.py",
    "server/v3/test_unusual_requests.py",
    "session/real/",
    "tiny/test_cluster.py",
)
"""Prefixes of `path::name`, relative to this folder."""

SAMPLES = (
    "cluster/test_v3_survival.py",
    "lessons/test_chapters.py::test_a_chapter_passes_lint[01_",
    "lessons/test_chapters.py::test_a_chapter_passes_lint[08_",
    "lessons/test_notebooks.py::test_every_cell_runs_from_top_to_bottom[01_",
    "session/real/test_live.py::test_a_live_session_cannot_rewind",
    "verification/test_crashes.py::test_no_crash_point_of_a_workload_loses_data[4]",
    "verification/test_mutants.py",
    "verification/test_swarm.py",
)
"""Exceptions that keep a sample of the slow subjects in the quick tier."""
