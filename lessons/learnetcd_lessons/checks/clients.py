"""The names that programs for `Client`, and the authors of their exercises, import."""

from learnetcd_lessons.checks.client_programs.direct_connection import SAVED
from learnetcd_lessons.checks.client_programs.requests import ME
from learnetcd_lessons.checks.clients_v2 import (
    Client,
    Found,
)
from learnetcd_lessons.checks.connection import NoAnswer, Refused

__all__ = [
    "ME",
    "SAVED",
    "Client",
    "Found",
    "NoAnswer",
    "Refused",
]
