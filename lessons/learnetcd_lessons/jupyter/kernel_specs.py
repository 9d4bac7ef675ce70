"""The kernel of `learnetcd lab`, which JupyterLab's server imports from here.

The notebooks ask for the kernel `python3`. That name may belong to another Python, which the user
once registered and which lacks learnetcd, so here it always means the Python that runs the server.
Kernels with other names are unchanged.
"""

from pathlib import Path

from ipykernel.kernelspec import RESOURCES, get_kernel_dict
from jupyter_client.kernelspec import NATIVE_KERNEL_NAME, KernelSpec, KernelSpecManager

STARTUP_FILE = Path(__file__).with_name("kernel_startup.py")


class CourseKernelSpecs(KernelSpecManager):
    """Finds kernels as usual, but replaces `python3`."""

    def get_kernel_spec(self, kernel_name: str) -> KernelSpec:
        """Describe how to start a kernel."""
        if kernel_name != NATIVE_KERNEL_NAME:
            return super().get_kernel_spec(kernel_name)
        spec = get_kernel_dict(
            extra_arguments=[f"--IPKernelApp.exec_files={STARTUP_FILE}"],
            # -P keeps a learner's `random.py` from replacing the module of that name.
            python_arguments=["-P", "-Xfrozen_modules=off"],
        )
        return KernelSpec(resource_dir=RESOURCES, **spec)
