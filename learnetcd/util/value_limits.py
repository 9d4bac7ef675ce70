"""The numbers and the texts that a cluster of either edition accepts."""

from learnetcd.errors import UserError

MAX_NUMBER = 2**63 - 1
"""The largest index, revision or ID."""
MAX_CLOCK_MS = 1_000_000_000
MAX_DELAY_MS = 3_600_000


def require_valid_text(*texts: str) -> None:
    """Reject strings that cannot be encoded as bytes.

    As in etcd, bytes that are not valid UTF-8 are allowed; they are represented as in Python file
    names (PEP 383). Any other lone surrogate, which can come from a terminal or from JSON, is
    rejected.
    """
    for text in texts:
        if not text.isascii():
            try:
                text.encode("utf-8", "surrogateescape")
            except UnicodeEncodeError:
                raise UserError(
                    f"{text!r} is not valid text: it contains a lone surrogate."
                ) from None
