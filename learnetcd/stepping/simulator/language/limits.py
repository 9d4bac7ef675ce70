"""The valid range of each number that a user can type.

These limits apply only to typed commands. The decisions in a recording are replayed as they are.
"""

from decimal import Decimal
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.util.value_limits import MAX_CLOCK_MS, MAX_DELAY_MS, MAX_NUMBER


class Range(NamedTuple):
    """The values that one kind of number may have."""

    subject: str
    low: int
    high: int
    unit: str = ""

    def parse(self, word: str | int) -> int:
        """The whole number in a word; a `UserError` if it is out of range."""
        number = Decimal(word)  # `int` raises its own error for thousands of digits
        self.check(number)
        return int(number)

    def check(self, number: Decimal) -> None:
        """Raise a `UserError` that names the range if the number is outside it."""
        if not self.low <= number <= self.high:
            found = str(number) if len(str(number)) <= 30 else f"{number:.3e}"
            raise UserError(
                f"{self.subject} must be from {self.low:,} to {self.high:,}{self.unit};"
                f" found {found}."
            )


MILLION = 1_000_000

NUMBER = Range("An index, revision or ID", 0, MAX_NUMBER)
RUN = Range("The duration of one run", 0, 3600, " s")
CLOCK = Range("A time", 0, MAX_CLOCK_MS, " s")
STEPS = Range("The number of steps", 0, 10_000)
CHANGES = Range("The number of changes", 0, 300)
TTL = Range("A TTL", 0, 1000 * MILLION, " s")
LEASE_TTL = Range("The TTL of a lease", 0, 9000 * MILLION, " s")
DELAY = Range("A delay", 0, MAX_DELAY_MS, " ms")
RATE_PER_THOUSAND = Range("A rate per 1,000 messages", 0, 1000)
LOAD = Range("A load", 0, 100, " writes a second")
MESSAGES = Range("The number of messages", 0, MILLION)
RECORDS = Range("The number of records", 0, MILLION)
TEAR = Range("The number that selects a torn write", 0, 2**32)
TICKS = Range("A timer", 0, MILLION, " ticks")
CLOCK_RATE = Range("The rate of a clock", 1, 100_000, " (1,000 is normal speed)")


def milliseconds(amount: str, unit: str, limit: Range) -> int:
    """Convert an amount to milliseconds: `1.5` and `s` give 1500. `limit` is in seconds."""
    if unit.lower() == "ms":
        limit._replace(high=1000 * limit.high, unit=" ms").check(Decimal(amount))
        return round(float(amount))
    limit.check(Decimal(amount))
    return round(float(amount) * 1000)
