"""The archive with our packages, which both the pages and JupyterLite download.

It is a tar file, because a browser unpacks that much faster than a zip file (`theme/worker.js`).
Each folder precedes its files. The first file is a digest of the others, by which a page can tell
whether its snapshot of Python is outdated.
"""

import gzip
import hashlib
import tarfile
from collections.abc import Mapping
from io import BytesIO
from pathlib import Path, PurePosixPath

VERSION = "learnetcd.version"


def read_archive(path: Path) -> dict[str, bytes]:
    """Return the contents of each file, by its name."""
    with tarfile.open(path) as archive:
        files = {one.name: file.read() for one in archive if (file := archive.extractfile(one))}
    del files[VERSION]
    return files


def write_archive(path: Path, files: Mapping[str, bytes]) -> None:
    """Write the files. The same ones always give the same bytes."""
    names = sorted(files)
    digest = hashlib.sha256(repr([(name, len(files[name])) for name in names]).encode())
    for name in names:
        digest.update(files[name])
    folders = {str(folder) for name in names for folder in PurePosixPath(name).parents[:-1]}
    buffer = BytesIO()
    with tarfile.open(fileobj=buffer, mode="w", format=tarfile.USTAR_FORMAT) as archive:
        _add_file(archive, VERSION, digest.hexdigest().encode())
        for folder in sorted(folders):
            header = tarfile.TarInfo(folder)
            header.type, header.mode = tarfile.DIRTYPE, 0o755
            archive.addfile(header)
        for name in names:
            _add_file(archive, name, files[name])
    path.write_bytes(gzip.compress(buffer.getvalue(), compresslevel=6))


def _add_file(archive: tarfile.TarFile, name: str, content: bytes) -> None:
    header = tarfile.TarInfo(name)
    header.size = len(content)
    archive.addfile(header, BytesIO(content))
