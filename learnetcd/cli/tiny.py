"""`learnetcd tiny`: run the tiny edition, which parses its own flags."""

from collections.abc import Sequence

from learnetcd.tiny.__main__ import main


def run(arguments: Sequence[str]) -> int:
    """Run until Ctrl+C. After an error, the tiny edition exits by itself."""
    main(list(arguments), "learnetcd tiny")
    return 0
