"""Extras: the command that installs the optional dependencies of a feature.

    install_command("dask")    in a clone      /venv/bin/python -m pip install -e '/src[dask]'
                               from a wheel    /venv/bin/python -m pip install distributed

learnetcd is not on a package index, so the command never asks an installer for it by name: that
would fail, or install an unrelated package. `pyproject.toml` lists the extras.
"""

import json
import platform
import re
import sys
from importlib.util import find_spec
from pathlib import Path

from learnetcd.util.platforms import shell_command

REPOSITORY_ROOT = Path(__file__).parents[2]
"""The root of the repository, if learnetcd runs from a clone."""
CONDITION = re.compile(r"""(\w+) == ['"]([^'"]*)['"]""")
"""One comparison in a requirement's marker. Those of our extras are joined only by `and`."""
OPTIONAL_MODULES = {
    "widgets": ("IPython", "anywidget", "graphviz", "ipywidgets", "matplotlib", "traitlets"),
    "lab": ("ipykernel", "jupyter_client", "jupyter_core", "nbformat"),
    "book": ("docutils", "griffe", "sphinx"),
    "pdf": ("typst",),
    "dask": ("distributed",),
    "test": ("pytest",),
    "dev": ("playwright", "pysyncobj"),
}
"""The modules that learnetcd imports and the base install lacks, by the extra that has them."""


def extra_of(module: str) -> str:
    """Return the extra that installs a module, or "" if it belongs to the base install."""
    package, _, _ = module.partition(".")
    return next((extra for extra, names in OPTIONAL_MODULES.items() if package in names), "")


def install_command(extra: str) -> str:
    """Return the shell command that installs an extra, or for "" the base, in this environment.

    The environment of `uvx` or `pipx run` is temporary, so there it runs learnetcd again.
    """
    if _is_in_cache():
        runner = ["pipx", "run", "--spec"] if _is_from_pipx() else ["uvx", "--from"]
        return shell_command(*runner, _source_with(extra), "learnetcd", *sys.argv[1:])
    return shell_command(*detect_install_command(), *install_arguments(extra))


def detect_install_command() -> list[str]:
    """Return the install command that manages this environment."""
    if _is_from_pipx():
        return ["pipx", "runpip", Path(sys.prefix).name, "install"]
    if find_spec("pip"):
        return [sys.executable, "-m", "pip", "install"]
    return ["uv", "pip", "install", "--python", sys.executable]


def install_arguments(extra: str) -> list[str]:
    """Name the clone if there is one, and otherwise the packages that the extra consists of."""
    if (REPOSITORY_ROOT / "packaging/build_hook.py").is_file():
        return ["-e", _with_extra(str(REPOSITORY_ROOT), extra)]
    return requirements(extra) or [_with_extra(".", extra)]


def requirements(extra: str) -> list[str]:
    """Return the requirements of an extra; none if learnetcd was copied instead of installed."""
    from importlib import metadata  # slow to import, and needed only for an error message

    try:
        declared = metadata.requires("learnetcd") or []
    except metadata.PackageNotFoundError:
        return []
    if not extra:  # the installer evaluates their markers
        return [line for line in declared if "extra ==" not in line]
    facts = {"extra": extra, "sys_platform": sys.platform, "platform_machine": platform.machine()}
    found = []
    for line in declared:
        requirement, _, marker = line.partition(";")
        conditions = dict(CONDITION.findall(marker))
        if "extra" in conditions and conditions.items() <= facts.items():
            found.append(requirement.strip())
    return found


def _with_extra(name: str, extra: str) -> str:
    return f"{name}[{extra}]" if extra else name


def _is_from_pipx() -> bool:
    return Path(sys.prefix, "pipx_metadata.json").exists()


def _is_in_cache() -> bool:
    """Whether the environment is in a cache. uv and pipx mark theirs with a standard file."""
    return any((folder / "CACHEDIR.TAG").exists() for folder in Path(sys.prefix).parents[:2])


def _source_with(extra: str) -> str:
    """Name the folder, wheel or repository from which learnetcd was installed, with an extra."""
    from importlib import metadata

    record = metadata.distribution("learnetcd").read_text("direct_url.json")  # PEP 610
    origin = json.loads(record or '{"url": "URL"}')
    url = origin["url"]
    if repository := origin.get("vcs_info"):
        url = f"{repository['vcs']}+{url}@{repository['commit_id']}"
    return f"{_with_extra('learnetcd', extra)} @ {url}"
