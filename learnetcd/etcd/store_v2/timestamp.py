"""Timestamps: formatting and parsing times as etcd does.

    1_795_341_945_599_271_630 nanoseconds since 1970      2026-11-22T10:05:45.59927163Z

The format is RFC 3339 in UTC, with no trailing zeros in the fractional seconds. Converting between
the number and the text requires the Gregorian calendar, in which every fourth year is a leap year,
except for century years that are not divisible by 400.

The standard library's `datetime` can do all this, but it also gives access to the clock. The pure
packages never import such a module, so they cannot read the time by accident, and the calendar
takes only about twenty lines.

Source: RFC 3339 §5.6; Go's time.RFC3339Nano.
"""

import re

from learnetcd.etcd.store_v2.node import SECOND_NS

DAY = 86_400
"""In seconds."""
NEVER = "0001-01-01T00:00:00Z"
"""Go's zero time, which means that there is no deadline."""

_DAYS_PER_MONTH = (31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31)
_PATTERN = re.compile(
    r"(\d{4})-(\d\d)-(\d\d)"  # year, month, day
    r"T(\d\d):(\d\d):(\d\d)"  # hour, minute, second
    r"(?:\.(\d{1,9}))?"  # a fraction of a second
    r"(?:Z|([+-])(\d\d):(\d\d))",  # UTC, or the time zone's sign, hours and minutes
    re.ASCII,
)


def format_ns(at_ns: int) -> str:
    """Format a time given in nanoseconds since the Unix epoch."""
    seconds, fraction_ns = divmod(at_ns, SECOND_NS)
    days, second_of_day = divmod(seconds, DAY)
    minute_of_day, second = divmod(second_of_day, 60)
    hour, minute = divmod(minute_of_day, 60)
    year, month, day = _date_from_days(days + _days_before_year(1970))
    fraction = f".{fraction_ns:09}".rstrip("0") if fraction_ns else ""
    clock = f"{hour:02}:{minute:02}:{second:02}"
    return f"{year:04}-{month:02}-{day:02}T{clock}{fraction}Z"


def parse_ns(text: str) -> int:
    """Parse a timestamp in any time zone. Raises `ValueError` if it is invalid."""
    match = _PATTERN.fullmatch(text)
    if match is None:
        raise ValueError(f"{text!r} is not a valid timestamp")
    year, month, day, hour, minute, second = (int(part) for part in match.groups()[:6])
    fraction, sign, zone_hours, zone_minutes = match.groups()[6:]
    is_valid_date = year >= 1 and 1 <= month <= 12 and 1 <= day <= _days_in_month(year, month)
    if not is_valid_date or hour > 23:
        raise ValueError(f"{text!r} has an invalid date or time of day")
    days = _days_before_year(year) - _days_before_year(1970) + day - 1
    days += sum(_days_in_month(year, earlier) for earlier in range(1, month))
    seconds = days * DAY + hour * 3600 + minute * 60 + second
    if sign:
        offset_s = int(zone_hours) * 3600 + int(zone_minutes) * 60
        if sign == "+":
            seconds -= offset_s
        else:
            seconds += offset_s
    fraction_ns = int(fraction.ljust(9, "0")) if fraction else 0
    return seconds * SECOND_NS + fraction_ns


# -- the calendar -----------------------------------------------------------------------------


def _date_from_days(days: int) -> tuple[int, int, int]:
    """The year, month and day that fall `days` days after January 1 of year 1."""
    # The calendar repeats every 400 years. An estimate from their average length is off by at most
    # one year.
    year = 1 + days * 400 // _days_before_year(401)
    if days >= _days_before_year(year + 1):
        year += 1
    elif days < _days_before_year(year):
        year -= 1
    days -= _days_before_year(year)
    month = 1
    while days >= _days_in_month(year, month):
        days -= _days_in_month(year, month)
        month += 1
    return year, month, days + 1


def _days_before_year(year: int) -> int:
    """The number of days from January 1 of year 1 to January 1 of `year`."""
    past = year - 1
    return 365 * past + past // 4 - past // 100 + past // 400


def _days_in_month(year: int, month: int) -> int:
    is_leap = year % 4 == 0 and (year % 100 != 0 or year % 400 == 0)
    if is_leap and month == 2:
        return 29
    return _DAYS_PER_MONTH[month - 1]
