"""The kernel of `learnetcd lab`, which JupyterLab's server imports from here.

The notebooks ask for the kernel `python3`. That name may belong to another Python, which the user
once registered and which lacks learnetcd, so here it always means the Python that runs the server.
Kernels with other names are unchanged.
"""

import sys
from pathlib import Path

from jupyter_client.kernelspec import NATIVE_KERNEL_NAME, KernelSpec, KernelSpecManager

STARTUP_FILE = Path(__file__).with_name("kernel_startup.py")


class CourseKernelSpecs(KernelSpecManager):
    """Finds kernels as usual, but replaces `python3`."""

    def get_kernel_spec(self, kernel_name: str) -> KernelSpec:
        """Describe how to start a kernel."""
        if kernel_name != NATIVE_KERNEL_NAME:
            return super().get_kernel_spec(kernel_name)
        # -P keeps a learner's `random.py` from replacing the module of that name.
        command = [sys.executable, "-P", "-Xfrozen_modules=off", "-m", "ipykernel_launcher"]
        command += ["-f", "{connection_file}", f"--IPKernelApp.exec_files={STARTUP_FILE}"]
        return KernelSpec(
            argv=command,
            display_name="Python 3 (ipykernel)",
            language="python",
            metadata={"debugger": True},
            resource_dir=super().get_kernel_spec(kernel_name).resource_dir,
        )
