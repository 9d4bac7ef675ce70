"""Compile the core, either into the environment (`make fast`) or for inclusion in a wheel.

    packaging/compile.py                 into this Python's site-packages
    packaging/compile.py FOLDER          into another folder

The compiler is mypyc, which ships with mypy and translates typed Python to C. It compiles copies of
our modules, in which `expand_dataclasses.py` has expanded the code that Python would generate at
run time. The output is the `learnetcd_compiled` package, which `learnetcd/util/compiled.py` loads.

A full build takes several minutes. Later builds recompile only what has changed, and if nothing has
changed since the last build on this machine, the result is copied from the user's cache.
"""

import io
import os
import shutil
import sys
import sysconfig
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, redirect_stdout
from functools import partial
from hashlib import blake2b
from importlib.metadata import version
from pathlib import Path
from typing import Any

from expand_dataclasses import Source, SourceModule, expand_module, unmatched_patterns
from platformdirs import user_cache_path

ROOT = Path(__file__).parents[1]
sys.path.insert(0, str(ROOT))

from learnetcd.util.compiled import source_digest  # noqa: E402  # found by the line above
from learnetcd.util.progress import show_elapsed, with_progress  # noqa: E402

PACKAGE = "learnetcd_compiled"

FLAGS = [os.environ.get(name, "") for name in ("CC", "CFLAGS", "LDFLAGS")]
"""Additional flags for the C compiler."""

LEVEL = os.environ.get("LEARNETCD_COMPILE_LEVEL", "2")
"""The optimization level, from 0 (fastest to build) to 3."""

COMPILED = """
etcd/api_v2/*  etcd/api_v3/frames  etcd/api_v3/header_blocks  etcd/api_v3/headers
etcd/api_v3/http2*  etcd/api_v3/outcomes  etcd/api_v3/pieces  etcd/api_v3/state  etcd/member/*
etcd/member/api_v3/*  etcd/peer/*  etcd/raft/*  etcd/storage/*  etcd/storage/bolt/*  etcd/store_v2/*
etcd/store_v3/*  etcd/tracing/*  etcd/wire/*  etcd/raft/verdicts/*
etcd/server/applier  etcd/server/gates  etcd/server/http/buffered_socket  etcd/server/http/capture
etcd/server/http/connection  etcd/server/http/pending_request  etcd/server/http/poller
etcd/server/http/reader  etcd/server/http/responder  etcd/server/http/task_pool
etcd/server/http/writer  etcd/server/member_driver  etcd/server/observe/trace_fanout
etcd/server/effect_queue
etcd/server/transport/link  etcd/server/v3/call  etcd/server/v3/callers  etcd/server/v3/gateway
etcd/server/v3/grpc_call  etcd/server/v3/grpc_connection  etcd/server/v3/handlers
etcd/server/v3/http_stream  etcd/server/v3/large_reads  etcd/server/v3/member_requests
stepping/simulator/clients  stepping/simulator/decisions/*  stepping/simulator/disks/disk
stepping/simulator/disks/disk_faults  stepping/simulator/disks/file_disk
stepping/simulator/disks/initial_disk  stepping/simulator/histories/history
util/linearizability  stepping/simulator/interventions
stepping/simulator/invariants/*  stepping/simulator/machine  stepping/simulator/network
stepping/simulator/request_syntax  stepping/simulator/setup  stepping/simulator/timeline
stepping/simulator/transitions  stepping/simulator/world  stepping/simulator/world_queries
checks/model/model_checker  checks/model/moves  checks/model/state_key
checks/random_runs/random_scheduler  checks/random_runs/swarm  checks/random_runs/swarm_plans
"""
"""The modules on the hot paths of a member, a simulated cluster or a check."""

EXCLUDED = """
etcd/raft/config  etcd/wire/codegen  etcd/wire/proto3  etcd/wire/proto3_spans
etcd/api_v2/account_changes  etcd/storage/real_files
"""
"""Exceptions: modules that generate code at run time, that interpreted classes inherit from, or
that mypyc can't compile. `Config` must stay frozen, which a compiled class is not."""


def modules_to_compile() -> list[str]:
    """Return the modules to compile, as paths within the source directory."""
    left_out = {f"learnetcd/{name}.py" for name in EXCLUDED.split()}
    found = {
        str(file.relative_to(ROOT))
        for pattern in COMPILED.split()
        for file in ROOT.glob(f"learnetcd/{pattern}.py")
        if file.name != "__init__.py"
    }
    return sorted(found - left_out)


def compile_into(folder: Path) -> None:
    """Install `learnetcd_compiled` into a directory, from a new build or from the cache."""
    cached = user_cache_path("learnetcd") / "compiled" / cache_key()
    if not cached.exists():
        package = compile_package()
        shutil.rmtree(cached.parent, ignore_errors=True)  # only the last one is kept
        shutil.copytree(package, half := cached.with_suffix(".half"))
        half.rename(cached)  # so that an incomplete copy is never used
    shutil.rmtree(folder / PACKAGE, ignore_errors=True)
    shutil.copytree(cached, folder / PACKAGE)
    (folder / PACKAGE / "stamp").touch()


def cache_key() -> str:
    """Return a cache key that changes whenever any input to the build changes."""
    own = [
        *Path(__file__).parent.glob("*.py"),
        *ROOT.glob("learnetcd/*.py"),
        *ROOT.glob("learnetcd/util/*.py"),
        *ROOT.glob("learnetcd/old_files/engine_1/*.py"),
    ]
    hasher = blake2b(source_digest().encode(), digest_size=16)
    for part in (version("mypy"), sys.version, sysconfig.get_platform(), LEVEL, *FLAGS):
        hasher.update(f"{part}\n".encode())
    for file in sorted(own):
        hasher.update(file.read_bytes())
    return hasher.hexdigest()


def compile_package() -> Path:
    """Compile the core, and return the folder of the package."""
    work = ROOT / "build/fast"
    shutil.rmtree(work / "source", ignore_errors=True)
    shutil.rmtree(work / PACKAGE, ignore_errors=True)
    stamp = source_digest()  # take the stamp first, so that later edits invalidate it
    print("Compiling the core. This takes a few minutes.", flush=True)
    write_copies(work / "source")
    package = work / PACKAGE
    shutil.copytree(work / "source" / PACKAGE, package)
    os.chdir(work / "source")  # the compiler names modules by their paths from here
    with show_elapsed("Translating to C"), suppress_output_on_success():
        shared, *shims = extensions(work)  # the first holds all code; the rest are shims
    build_one = partial(build, objects=work / f"objects-{LEVEL}", package=package)
    build_one(shared)
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        list(with_progress("Linking", pool.map(build_one, shims), len(shims)))
    (package / "stamp").write_text(stamp)
    return package


@contextmanager
def suppress_output_on_success() -> Iterator[None]:
    """Hold back mypyc's output, which on success is only notes about how it compiles generators."""
    output = io.StringIO()
    try:
        with redirect_stdout(output):
            yield
    except BaseException:
        print(output.getvalue(), end="")
        raise


def write_copies(folder: Path) -> None:
    """Copy the source, expanding the modules that will be compiled."""
    parsed = parse_modules()
    if unmatched := unmatched_patterns(parsed.values()):
        sys.exit(
            "These patterns of packaging/expand_dataclasses.py no longer match any compiled "
            "module. Update or remove them:\n" + "\n".join(unmatched)
        )
    shutil.copytree(ROOT / "learnetcd", folder / "learnetcd")
    helpers = folder / PACKAGE / "__init__.py"
    helpers.parent.mkdir()
    shutil.copy(Path(__file__).with_name("compiled_helpers.py"), helpers)
    for path, module in parsed.items():
        (folder / path).write_text(expand_module(module), encoding="utf-8")


def parse_modules() -> dict[str, SourceModule]:
    """Parse the modules to be compiled, and return them by path."""
    source = Source(ROOT)
    found = {
        path: source.load_module(path.removesuffix(".py").replace("/", "."))
        for path in modules_to_compile()
    }
    return {path: module for path, module in found.items() if module is not None}


def extensions(work: Path) -> list[Any]:
    """Translate the modules to C."""
    from mypyc.build import mypycify

    # The copies contain code that mypy would reject in our source.
    (work / "mypy.ini").write_text(
        "[mypy]\nfollow_imports = silent\ndisable_error_code = has-type\n"
    )
    made: list[Any] = mypycify(
        ["--config-file", str(work / "mypy.ini"), *modules_to_compile()],
        only_compile_paths=modules_to_compile(),
        opt_level=LEVEL,
        debug_level="0",
        multi_file=True,
        target_dir=str(work / "c"),
        group_name="learnetcd",
    )
    return made


def build(extension: Any, objects: Path, package: Path) -> None:  # noqa: ANN401
    """Compile an extension module's C files in parallel, and link them."""
    from setuptools._distutils._modified import newer_group
    from setuptools._distutils.ccompiler import new_compiler
    from setuptools._distutils.sysconfig import customize_compiler

    compiler = new_compiler()
    customize_compiler(compiler)
    include = [*extension.include_dirs, sysconfig.get_path("include")]

    def compile_file(file: str) -> list[str]:
        names = compiler.object_filenames([file], output_dir=str(objects))
        if not newer_group([file, *extension.depends], names[0]):
            return names
        return compiler.compile(
            [file],
            output_dir=str(objects),
            include_dirs=include,
            extra_postargs=[*extension.extra_compile_args, "-w"],  # the C code is generated
        )

    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = pool.map(compile_file, extension.sources)
        if len(extension.sources) > 1:
            results = with_progress("Compiling", results, len(extension.sources))
        made = [name for names in results for name in names]
    file = f"{extension.name.replace('.', '/')}{sysconfig.get_config_var('EXT_SUFFIX')}"
    compiler.link_shared_object(made, str(package / file))


def missing_toolchain_message() -> str:
    """Explain why this machine can't compile C extensions, or return "" if it can."""
    compiler = (os.environ.get("CC") or sysconfig.get_config_var("CC") or "cc").split()[0]
    if shutil.which(compiler) is None:
        return (
            f"Cannot compile the core: the C compiler `{compiler}` was not found. Install one (on "
            "Debian: apt-get install gcc), or skip this step; everything works without it, only "
            "more slowly."
        )
    header = Path(sysconfig.get_path("include"), "Python.h")
    if not header.exists():
        return (
            f"Cannot compile the core: Python's header files are missing ({header}). Install them "
            "(on Debian: apt-get install python3-dev), or skip this step; everything works "
            "without it, only more slowly."
        )
    return ""


if __name__ == "__main__":
    if message := missing_toolchain_message():
        sys.exit(message)
    compile_into(Path(sys.argv[1] if sys.argv[1:] else sysconfig.get_path("platlib")))
