"""Run all chapters' notebooks in the browser with JupyterLite.

    install_jupyterlite(out / "lab", "../_static/python", {"03_leader_election.ipynb": "..."})

JupyterLite is JupyterLab without a server, and its kernel is the same Pyodide that the other pages
use. The kernel consults Pyodide's lock file to load a package when a cell imports it. learnetcd and
the notebooks' dependencies are therefore added to the lock file, with their files next to it.
"""

import hashlib
import json
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import learnetcd
from learnetcd.errors import UserError
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd_book.python_runtime import SOURCE, run_program
from learnetcd_lessons.content.lesson import Cell
from learnetcd_lessons.content.unnumbered import TUTORIALS
from learnetcd_lessons.grading.folder import write
from learnetcd_lessons.jupyter.plot_output import Plot

LOCK = "pyodide-lock.json"
PYODIDE_PACKAGES = ("micropip", "ipython", "jedi", "typing-extensions")
"""Packages from Pyodide's lock file, whose dependencies are included automatically."""
EXTRA_PACKAGES = {
    "comm": (),
    "psygnal": (),
    "jupyterlab-widgets": (),
    "ipywidgets": ("comm", "ipython", "traitlets", "jupyterlab-widgets"),
    "anywidget": ("ipywidgets", "psygnal", "typing-extensions"),
}
"""The additional packages that a cluster widget needs, with their dependencies."""
KERNEL = "@jupyterlite/pyodide-kernel-extension:kernel"
CLOSE_FILE_LIST = """<script>
if (innerWidth < 700) Object.defineProperty(window, "jupyterapp", { set(app) {
  app.commands.commandExecuted.connect(function close(_, { id, result }) {
    if (id !== "docmanager:show-in-file-browser") return;
    app.commands.commandExecuted.disconnect(close);
    const isShown = Promise.allSettled([result, app.restored]);
    isShown.then(() => setTimeout(() => app.shell.collapseLeft()));
  });
} });
</script>"""
"""On a phone, the file list leaves no room for the notebook.

A stored layout would not help, because JupyterLite opens the list for each link to a notebook.
"""
NEEDS_INSTALLATION = "*This code cannot run in a browser. To run it, use `learnetcd lab`.*"
ONLY_OUTPUT = "*This shows the chapter's original settings. To redraw it, use `learnetcd lab`.*"
STORED_OUTPUT = "*With the chapter's original settings, it shows:*"


def install_jupyterlite(folder: Path, python: str, notebooks: dict[str, str]) -> None:
    """Build JupyterLite with the given notebooks, keyed by file name.

    `python` is the path of the Pyodide folder, relative to `folder`.
    """
    pyodide_url = f"../{python}/pyodide.mjs"  # relative to the page, `folder/lab/index.html`
    kernel = {"pyodideUrl": pyodide_url, "disablePyPIFallback": True}
    settings = {
        "jupyter-lite-schema-version": 0,
        "jupyter-config-data": {
            "appName": "How etcd works",
            # Its button opens Notebook 7, which this site does not include.
            "disabledExtensions": ["@jupyter-notebook/lab-extension"],
            "exposeAppInBrowser": True,  # for CLOSE_FILE_LIST
            "litePluginSettings": {KERNEL: kernel},
        },
    }
    folder.mkdir(parents=True, exist_ok=True)
    add_packages(folder / python)
    with tempfile.TemporaryDirectory(prefix="learnetcd-lab-") as name:
        work = Path(name)
        (work / "jupyter-lite.json").write_text(json.dumps(settings), encoding="utf-8")
        write_notebooks(work / "notebooks", notebooks)
        args = ["build", "--lite-dir", str(work), "--output-dir", str(folder.resolve())]
        args += ["--contents", str(work / "notebooks"), "--no-sourcemaps", "--apps", "lab"]
        result = run_program([sys.executable, "-m", "jupyterlite_core", *args], work)
        if result.returncode:
            raise UserError(f"JupyterLite could not be built:\n{result.stdout}{result.stderr}")
    # Every browser that runs JupyterLab takes these fonts as WOFF2, and their SVG form has 1.8 MB.
    for font in (folder / "build").glob("fa-*.svg"):
        font.unlink()
    page = folder / "lab" / "index.html"
    write(page, page.read_text("utf-8").replace("</head>", f"{CLOSE_FILE_LIST}</head>"))


def update(folder: Path, pyodide: Path, notebooks: dict[str, str]) -> None:
    """Give a built JupyterLite new versions of its notebooks and of learnetcd's source."""
    write_notebooks(folder / "files", notebooks)
    lock = json.loads((pyodide / LOCK).read_text(encoding="utf-8"))
    lock["packages"]["learnetcd"] |= file_entry(pyodide / SOURCE, version=learnetcd.__version__)
    (pyodide / LOCK).write_text(json.dumps(lock), encoding="utf-8")


def write_notebooks(folder: Path, notebooks: dict[str, str]) -> None:
    """Write notebooks in the form that JupyterLite reads."""
    for file, text in notebooks.items():
        notebook = join_lines(json.loads(text))
        for cell in notebook["cells"]:
            cell["metadata"]["trusted"] = True  # or Jupyter replaces its stored pictures with text
        # A tutorial's cells depend on each other, and some need threads or sockets.
        is_tutorial = any(file == page.file_name for page in TUTORIALS)
        convert = tutorial_cell if is_tutorial else browser_cell
        notebook["cells"] = [convert(cell) for cell in notebook["cells"]]
        if is_tutorial:
            notebook["cells"][0]["source"] += f"\n\n{NEEDS_INSTALLATION}"
        write(folder / file, json.dumps(notebook, separators=(",", ":")))


def browser_cell(cell: dict[str, Any]) -> dict[str, Any]:
    """Turn a cell that cannot run in a browser into text with its stored output."""
    if cell["cell_type"] != "code" or Cell("".join(cell["source"])).runs_in_browser:
        return cell
    blocks = [f"```python\n{cell['source']}\n```", NEEDS_INSTALLATION]
    if Cell(cell["source"]).is_collapsed:
        blocks = [ONLY_OUTPUT]
    elif cell["outputs"]:
        blocks.append(STORED_OUTPUT)
    return _with_outputs(cell, blocks)


def tutorial_cell(cell: dict[str, Any]) -> dict[str, Any]:
    """Turn any code cell into text with its stored output."""
    if cell["cell_type"] != "code":
        return cell
    return _with_outputs(cell, [f"```python\n{cell['source']}\n```"])


def _with_outputs(cell: dict[str, Any], blocks: list[str]) -> dict[str, Any]:
    """Return a Markdown cell with these blocks, followed by a code cell's outputs."""
    for output in cell["outputs"]:
        text = output["data"]["text/plain"]
        if svg := output["data"].get("image/svg+xml"):
            blocks.append(Plot(Figure(svg, text)).html)
        else:
            blocks.append(f"```text\n{text}\n```")
    source = "\n\n".join(blocks)
    return {"cell_type": "markdown", "id": cell["id"], "metadata": {}, "source": source}


def join_lines(part: Any) -> Any:  # noqa: ANN401  # any part of a notebook
    """Join a notebook's lists of lines into strings, because JupyterLite does not."""
    match part:
        case [str(), *_]:
            return "".join(part)
        case list():
            return [join_lines(item) for item in part]
        case dict():
            return {name: join_lines(value) for name, value in part.items()}
        case _:
            return part


def add_packages(pyodide: Path) -> None:
    """Add the notebooks' packages to the Pyodide folder and its lock file."""
    lock = json.loads((pyodide / LOCK).read_text(encoding="utf-8"))
    packages = lock["packages"]
    names = _with_dependencies(PYODIDE_PACKAGES, packages)
    requirements = [f"{name}=={packages[name]['version']}" for name in names] + [*EXTRA_PACKAGES]
    wheels = download_wheels(pyodide, lock["info"]["python"], requirements)
    for name, depends in EXTRA_PACKAGES.items():
        packages[name] = lock_entry(name, depends)
    packages["learnetcd"] = lock_entry(
        "learnetcd", [*EXTRA_PACKAGES], "learnetcd", "learnetcd_lessons"
    )
    for name in [*names, *EXTRA_PACKAGES]:
        _, version = _parse_wheel_name(wheels[name])
        packages[name] |= file_entry(wheels[name], version=version)
    packages["learnetcd"] |= file_entry(pyodide / SOURCE, version=learnetcd.__version__)
    (pyodide / LOCK).write_text(json.dumps(lock), encoding="utf-8")


def _with_dependencies(roots: Iterable[str], packages: dict[str, Any]) -> list[str]:
    """Return the names of some of the lock file's packages, and of all that they depend on."""
    names = list(roots)
    for name in names:  # the loop also visits the names that it appends
        needed = [dependency.replace("_", "-") for dependency in packages[name]["depends"]]
        names += [dependency for dependency in needed if dependency not in names]
    return names


def download_wheels(folder: Path, python: str, requirements: list[str]) -> dict[str, Path]:
    """Download wheels for a given Python version, using the user's pip configuration."""
    args = ["download", "--quiet", "--no-deps", "--only-binary=:all:", "--platform=any"]
    args += [f"--python-version={python}", "--dest", str(folder)]
    result = run_program([sys.executable, "-m", "pip", *args, *requirements])
    if result.returncode:
        raise UserError(f"pip could not fetch the notebooks' packages: {result.stderr.strip()}")
    wheels = {}
    for path in folder.glob("*.whl"):
        name, _ = _parse_wheel_name(path)
        wheels[name] = path
    return wheels


def _parse_wheel_name(wheel: Path) -> tuple[str, str]:
    """Return the package and the version of a file named `NAME-VERSION-TAGS.whl`."""
    name, version, *_ = wheel.name.split("-")
    return name.lower().replace("_", "-"), version


def lock_entry(name: str, depends: Iterable[str], *imports: str) -> dict[str, object]:
    """Return a package's lock file entry, without its file fields.

    Importing one of `imports` loads the package. The default is the module of the same name.
    """
    if not imports:
        imports = (name.replace("-", "_"),)
    return {
        "name": name,
        "version": "0",
        "install_dir": "site",
        "package_type": "package",
        "imports": list(imports),
        "depends": list(depends),
        "unvendored_tests": False,
    }


def file_entry(path: Path, *, version: str) -> dict[str, str]:
    """Return the file fields of a lock file entry."""
    digest = hashlib.sha256(path.read_bytes()).hexdigest()
    return {"file_name": path.name, "sha256": digest, "version": version}
