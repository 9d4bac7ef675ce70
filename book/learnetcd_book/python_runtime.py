"""The Python runtime for web pages: Pyodide, and learnetcd's source.

    install_runtime(out / "_static" / "python")

Pyodide is CPython compiled for browsers. It is published as an npm package, so `npm` downloads it
once and caches it. Alternatively, you can specify a folder that already contains its files.

The full edition's simulator and the pictures need only the standard library. A page also gets trio
and h11 for the tiny edition, and PyYAML, with which a kubeadm node reads its manifests.
"""

import hashlib
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Container, Iterator
from importlib.metadata import distribution
from importlib.resources import as_file, files
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.edits import is_replaced, read_original
from learnetcd_book import browser_trio, no_sockets
from learnetcd_book.source_archive import read_archive, write_archive

PYODIDE = "314.0.8"
RUNTIME = (
    "pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm", "pyodide-lock.json", "python_stdlib.zip",
)  # fmt: skip
"""The files that a browser needs."""

SOURCE = "learnetcd.tgz"
"""Our own packages. See `source_archive`."""
WORKER_SCRIPTS = ("worker.js", "snapshot.js")
PACKAGES = ("learnetcd", "learnetcd_tui", "learnetcd_lessons", "learnetcd_book")
LIBRARIES = ("attrs", "h11", "idna", "outcome", "PyYAML", "sniffio", "sortedcontainers")
"""With trio, whose dependencies most of them are. All work without a C extension."""
OMITTED_FOLDERS = (
    "__pycache__",
    # The site already has the outputs of the chapters' cells, and the files of its own theme.
    "outputs",
    "previews",
    "theme",
    # A browser does not lint the exercises' sample answers, run benchmarks or typeset the book.
    "right",
    "wrong",
    "bench",
    "printed",
)

PRECOMPILE = f"""
import {{ loadPyodide }} from "./pyodide.mjs";
const python = await loadPyodide();
python.mountNodeFS("/site", process.cwd());
python.unpackArchive(python.FS.readFile("/site/{SOURCE}"), "gztar");
const {{ add_bytecode }} = python.pyimport("learnetcd_book.precompile");
add_bytecode("/site/python_stdlib.zip", "/site/{SOURCE}");
"""
"""A script for node."""


def install_runtime(folder: Path, pyodide: Path | None = None) -> None:
    """Write the files that a page needs to run Python."""
    folder.mkdir(parents=True, exist_ok=True)
    if pyodide is None:
        with tempfile.TemporaryDirectory(prefix="learnetcd-pyodide-") as name:
            copy_runtime(download_pyodide(Path(name)), folder)
    else:
        copy_runtime(pyodide, folder)
    (folder / SOURCE).unlink(missing_ok=True)
    pack_source(folder / SOURCE)
    if node := shutil.which("node"):
        precompile(node, folder)
    write_worker_scripts(folder)


def write_worker_scripts(folder: Path) -> None:
    """Add a version to the worker's imports, so that browsers do not use outdated copies."""
    theme = Path(__file__).parent / "theme"
    texts = {name: (theme / name).read_text("utf-8") for name in WORKER_SCRIPTS}
    version = hashlib.sha256(repr([PYODIDE, texts]).encode()).hexdigest()[:8]
    for name, text in texts.items():
        # `from "./snapshot.js"` becomes `from "./snapshot.js?v=1a2b3c4d"`.
        versioned = re.sub(r'from "\./[\w.]+', rf"\g<0>?v={version}", text)
        (folder / name).write_text(versioned, "utf-8")


def download_pyodide(folder: Path) -> Path:
    """Download and unpack Pyodide with npm."""
    if shutil.which("npm") is None:
        raise UserError(
            "npm is required to download Pyodide. Install it, or pass a folder that contains "
            f"Pyodide {PYODIDE} with --pyodide FOLDER."
        )
    package = folder / "package"
    unpack_files(npm_pack(f"pyodide@{PYODIDE}", folder), package)
    return package


def unpack_files(path: Path, folder: Path, names: Container[str] | None = None) -> None:
    """Copy an npm package's files, or only those named, into one flat folder."""
    folder.mkdir(parents=True, exist_ok=True)
    with tarfile.open(path) as archive:
        for member in archive:
            is_wanted = names is None or member.name.removeprefix("package/") in names
            if is_wanted and member.isfile() and (file := archive.extractfile(member)):
                (folder / Path(member.name).name).write_bytes(file.read())


def npm_pack(package: str, folder: Path) -> Path:
    """Download the archive of an npm package into a folder."""
    result = run_program([shutil.which("npm") or "npm", "pack", "--silent", package], folder)
    if result.returncode:
        raise UserError(f"npm could not fetch {package.replace('@', ' ')}: {result.stderr.strip()}")
    archive_name = result.stdout.strip().splitlines()[-1]
    return folder / archive_name


def copy_runtime(pyodide: Path, folder: Path) -> None:
    """Copy the files that a browser needs, and no others."""
    for name in RUNTIME:
        if not (pyodide / name).is_file():
            raise UserError(f"{pyodide} does not contain Pyodide {PYODIDE}: {name} is missing.")
        shutil.copyfile(pyodide / name, folder / name)


def pack_source(path: Path) -> None:
    """Pack the installed learnetcd packages and their libraries, with stubs for unavailable ones.

    Bytecode in an existing archive is kept.
    """
    old = read_archive(path) if path.is_file() else {}
    contents = {name: content for name, content in old.items() if name.endswith(".pyc")}
    contents |= dict.fromkeys(no_sockets.STUB_FILES, no_sockets.STUB_SOURCE.encode())
    contents["trio.py"] = browser_trio.LOADER_SOURCE.encode()
    contents.update(library_files("trio", f"{browser_trio.FOLDER}/"))
    for library in LIBRARIES:
        contents.update(library_files(library))
    for package in PACKAGES:
        contents.update(package_files(package))
    new = path.with_suffix(".new")
    write_archive(new, contents)
    new.replace(path)


def package_files(package: str) -> Iterator[tuple[str, bytes]]:
    """Yield the name and the contents of each source or data file of an installed package."""
    with as_file(files(package)) as root:
        for file in root.rglob("*"):
            name = (Path(package) / file.relative_to(root)).as_posix()
            if is_replaced(file):
                yield name, read_original(file).encode()
            elif file.is_file() and file.parent.name not in OMITTED_FOLDERS:
                yield name, file.read_bytes()


def library_files(library: str, prefix: str = "") -> Iterator[tuple[str, bytes]]:
    """Yield the name and the contents of an installed library's licenses and modules."""
    for file in distribution(library).files or ():
        is_for_developers = not {"_tests", "tests", "_tools"}.isdisjoint(file.parts)
        if file.name.startswith("LICENSE"):
            yield f"licenses/{library}/{file.name}", file.read_binary()
        elif file.suffix == ".py" and not is_for_developers:
            yield prefix + file.as_posix(), file.read_binary()


def precompile(node: str, folder: Path) -> None:
    """Add bytecode to the archives. Without it the pages work too, but Python starts later."""
    result = run_program([node, "--input-type=module", "--eval", PRECOMPILE], folder)
    if result.returncode:
        reason = result.stderr.strip()[-300:]  # only the end of what may be a long traceback
        print(f"The pages will start slowly, because node failed: {reason}", file=sys.stderr)


def run_program(args: list[str], folder: Path | None = None) -> subprocess.CompletedProcess[str]:
    """Run a program, and capture its output."""
    return subprocess.run(args, cwd=folder, capture_output=True, text=True, check=False)
