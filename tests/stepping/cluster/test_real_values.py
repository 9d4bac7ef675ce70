"""A program can read a real server's recording, but only `show_secrets` lets it be displayed."""

import sys
from copy import deepcopy
from traceback import format_exception

import pytest
from IPython.core.interactiveshell import InteractiveShell
from traitlets.config import Config

from learnetcd import Cluster, LiveCluster, RequestError, TimeLimitError, UserError, events
from learnetcd.hooks import notebook
from learnetcd.stepping.simulator.language import scene_commands, scene_header
from learnetcd.views.figures import drawing
from learnetcd.views.widgets import display

SECRET = "sesame"
ADVICE = "show_secrets=True"

pytestmark = pytest.mark.outside


@pytest.fixture(scope="module")
def recording(tmp_path_factory):
    path = tmp_path_factory.mktemp("real") / "a.recording"
    with LiveCluster(3, autorun=False) as cluster:
        cluster.act(f"v2 put {cluster.wait_for_leader()} {SECRET}={SECRET}").wait()
        cluster.put(SECRET, SECRET)
        cluster.get(SECRET)
        cluster.run(500)
        cluster.put(SECRET, SECRET, wait=False)  # still pending when the recording ends
        cluster.save(path)
    return path


def rewound(cluster, path):
    cluster.back(to=cluster.trace(events.KeyChanged)[-1])
    return cluster


def saved_again(cluster, path):
    cluster.save(path)
    return Cluster.load(path)


DERIVED = {
    "loaded": lambda cluster, path: cluster,
    "forked": lambda cluster, path: cluster.fork().fork(),
    "copied": lambda cluster, path: deepcopy(cluster),
    "rewound": rewound,
    "saved again": saved_again,
}


@pytest.fixture(params=DERIVED)
def hidden(request, recording, tmp_path):
    return DERIVED[request.param](Cluster.load(recording), tmp_path / "again.recording")


@pytest.fixture
def shell(tmp_path, monkeypatch):
    """A notebook's shell."""
    monkeypatch.setenv("IPYTHONDIR", str(tmp_path))
    monkeypatch.setitem(sys.modules, "__main__", sys.modules["__main__"])  # IPython replaces it
    monkeypatch.setattr(sys, "path", [*sys.path])
    shell = InteractiveShell(config=Config(HistoryManager={"enabled": False}))
    shell.kernel = object()
    monkeypatch.setattr(notebook, "running_shell", lambda: shell)
    yield shell
    shell.cleanup()


def error_of(function, *arguments, **options):
    """Return the traceback of a call that must fail."""
    with pytest.raises((UserError, ZeroDivisionError)) as raised:
        function(*arguments, **options)
    return "".join(format_exception(raised.value))


def test_a_program_reads_what_it_asks_for(hidden):
    assert hidden.leader.store[SECRET] == SECRET
    assert SECRET in {event.key for event in hidden.trace(events.KeyChanged)}
    hidden.put("later", "1")
    assert hidden.get(SECRET) == SECRET


def test_a_saved_file_stays_private(hidden, tmp_path):
    path = tmp_path / "copy.recording"
    path.touch(0o644)
    hidden.save(path)
    assert path.stat().st_mode & 0o777 == 0o600


def test_nothing_draws_or_explains_the_run(hidden):
    pictures = [*scene_header.PICTURES, *drawing.exports.PICTURES, drawing.STAGE]
    subjects = [hidden.leader, hidden.requests[-1], hidden.trace(events.KeyChanged)[-1]]
    refusals = [
        error_of(hidden.show),
        error_of(hidden.why, hidden.leader, hidden.leader.last_index),
        *[error_of(hidden.draw, picture) for picture in pictures],
        *[error_of(hidden.why, subject) for subject in subjects],
    ]
    for refusal in refusals:
        assert ADVICE in refusal
        assert SECRET not in refusal


def test_its_text_has_no_value(hidden):
    marimo_output = hidden._display_()
    assert ADVICE in str(hidden)
    assert SECRET not in f"{hidden} {hidden!r} {hidden.members} {hidden.messages} {marimo_output}"


def test_its_errors_have_no_value(recording):
    cluster = Cluster.load(recording)
    change = cluster.trace(events.KeyChanged)[-1]
    assert SECRET in repr(change)
    errors = [error_of(cluster.is_linearizable, "a key without requests")]
    cluster.on(events.KeyChanged)(lambda event: 1 / 0)
    errors.append(error_of(cluster.delete, SECRET[:2], prefix=True))
    cluster.back(cluster.trace()[-1].step - change.step + 1)
    errors.append(error_of(cluster.back, to=change))
    assert SECRET not in "".join(errors)


def test_no_command_prints_a_value(recording, capsys):
    cluster = Cluster.load(recording)
    lines = [form.example for form in scene_commands.FORMS]
    lines += ["etcdctl get '' --prefix", "run until S1 applied x=1", "run until c1 done x=1"]
    outputs = []
    for line in lines:
        try:
            outputs.append(repr(cluster.fork().act(line)))
        except (UserError, RequestError, TimeLimitError) as error:
            outputs += format_exception(error)
    assert any("put x=1" in output for output in outputs)
    assert SECRET not in "".join([*outputs, *capsys.readouterr()])


@pytest.mark.parametrize("has_widgets", [True, False])
@pytest.mark.parametrize(
    "code",
    [
        "cluster",
        "cluster.fork()",
        "cluster.show()",
        "cluster.show('store')",
        "cluster.draw('space-time')",
        "cluster.leader.crash(); cluster.followers[0].crash(); cluster.get('x')",
        "cluster.leader.crash(); cluster.leader.crash()",
    ],
)
def test_a_notebook_gets_no_value(recording, shell, code, has_widgets, monkeypatch, capsys):
    if not has_widgets:
        monkeypatch.setattr(display, "find_spec", lambda name: None)
    bundles = []
    monkeypatch.setattr("IPython.display.display", lambda *shown, **_: bundles.extend(shown))
    shell.user_ns["cluster"] = Cluster.load(recording)
    shell.run_cell(code)
    printed = "".join(capsys.readouterr())
    assert ADVICE in printed or "no leader" in printed
    assert "Traceback" not in printed
    assert SECRET not in printed
    assert bundles == []


def test_show_secrets_shows_them(recording, shell, monkeypatch):
    bundles = []
    monkeypatch.setattr("IPython.display.display", lambda *shown, **_: bundles.extend(shown))
    cluster = Cluster.load(recording, show_secrets=True).fork()
    assert SECRET in cluster.draw("store").text
    assert SECRET in str(cluster.why(cluster.requests[-1]))
    cluster.show("store")
    assert SECRET in str(bundles)


def test_a_program_sees_the_values_of_its_own_real_members():
    with LiveCluster(1) as cluster:
        cluster.put("x", SECRET)
        assert SECRET in cluster.fork().draw("store").text
