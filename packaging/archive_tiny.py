"""Archive `learnetcd/tiny/` as the original, against which a reader's edits are recognized."""

import re
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from learnetcd.util import edits


def main() -> None:
    """Rewrite `released.zip`, and the fingerprints in `edits.py`."""
    with ZipFile(edits.ARCHIVE, "w") as archive:
        for file in sorted(edits.FOLDER.rglob("*.py")):
            # A `ZipInfo` has a fixed date, so the same text always makes the same archive.
            entry = ZipInfo(file.relative_to(edits.FOLDER).as_posix())
            archive.writestr(entry, file.read_text("utf-8"), ZIP_DEFLATED)
    module = Path(edits.__file__)
    text = module.read_text("utf-8")
    for name in edits.RELEASED:
        fingerprint = edits.fingerprint(edits.FOLDER / name)
        text = re.sub(rf'"{name}": 0x\w+', f'"{name}": 0x{fingerprint:08X}', text)
    module.write_text(text, "utf-8")


if __name__ == "__main__":
    main()
