"""What a build adds to our source: stubs for old import paths and, if wanted, the compiled core.

    LEARNETCD_COMPILED=1 pip install .        compiles the core, which takes minutes

hatch calls this page whenever it builds a wheel or an editable installation. A wheel with the
compiled core fits one platform and one version of Python; without it, a wheel fits all.
"""

import os
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

HERE = Path(__file__).parent


class Additions(BuildHookInterface):  # type: ignore[type-arg, misc]
    """The folders that a build gets besides those of the source."""

    is_compiled = os.environ.get("LEARNETCD_COMPILED") == "1"

    def dependencies(self) -> list[str]:
        """What the build itself needs."""
        return ["mypy>=2.5", "platformdirs>=4", "setuptools"] if self.is_compiled else []

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Make the folders in a place that lasts as long as the build."""
        self.folder = TemporaryDirectory()
        including = "force_include_editable" if version == "editable" else "force_include"
        self.run("old_path_stubs.py")
        for stubs in Path(self.folder.name).glob("*-stubs"):
            build_data[including][str(stubs)] = stubs.name
        if self.is_compiled:
            self.run("compile.py")
            build_data[including][f"{self.folder.name}/learnetcd_compiled"] = "learnetcd_compiled"
            build_data["dependencies"].append("mypy_extensions")  # the compiled pages import it
            build_data.update(pure_python=False, infer_tag=True)

    def run(self, page: str) -> None:
        """Let a page beside this one write its folder."""
        if subprocess.run([sys.executable, HERE / page, self.folder.name]).returncode:
            raise SystemExit(f"packaging/{page} has failed: see above.")

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        """Remove the folders."""
        self.folder.cleanup()
