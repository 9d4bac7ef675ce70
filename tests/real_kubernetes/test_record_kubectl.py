"""The script that makes the bundled recording still makes one that would do in its place."""

from tests.real_kubernetes.record_kubectl import record
from tests.tiny_stepper.kubectl.bugs import BUGS, assert_is_whole_story, blamed, copy_with


def test_a_new_recording_has_the_whole_story_and_catches_a_bug_in_each_method(tmp_path):
    recording = record()
    assert_is_whole_story(recording)
    for name in "no-limit", "blind", "no-deletes", "drops-old-keys", "keeps-keys":
        assert blamed(recording, copy_with(tmp_path / name, BUGS[name])) == [BUGS[name][0]]
