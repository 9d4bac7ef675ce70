"""Settings from flags, variables and files, without a file on a disk."""

from pathlib import Path

from learnetcd.etcd.server.options.configuration import read_settings
from learnetcd.etcd.server.options.settings import Settings

CONF = (Path(__file__).parent / "etcd.conf").read_text(encoding="utf-8")
"""The environment file of the etcd package, every line of it in use or with a `#` before it."""


def settings_of(
    *args: str, environ: dict[str, str] | None = None, **files: str
) -> tuple[Settings, list[str]]:
    """Settings and warnings; a file `etcd_yml` is called `etcd.yml`."""

    def read_file(path: str) -> str:
        try:
            return files[path.replace(".", "_")]
        except KeyError:
            raise FileNotFoundError(2, "No such file or directory", path) from None

    return read_settings(args, environ or {}, read_file)
