"""The names that programs for `Client`, and the authors of their exercises, import."""

from learnetcd_lessons.checks.client_programs.check import first_mistake
from learnetcd_lessons.checks.client_programs.direct_connection import SAVED
from learnetcd_lessons.checks.client_programs.requests import ME
from learnetcd_lessons.checks.client_programs.scenarios import (
    first_request_lost_scenario,
    late_commit_scenarios,
)
from learnetcd_lessons.checks.clients_v2 import (
    Client,
    Found,
    format_options,
    key_from_node,
    key_from_response,
)
from learnetcd_lessons.checks.clients_v3 import V3Event, V3Found
from learnetcd_lessons.checks.connection import MAX_REQUESTS, NoAnswer, Refused, setup_line

__all__ = [
    "MAX_REQUESTS",
    "ME",
    "SAVED",
    "Client",
    "Found",
    "NoAnswer",
    "Refused",
    "V3Event",
    "V3Found",
    "first_mistake",
    "first_request_lost_scenario",
    "format_options",
    "key_from_node",
    "key_from_response",
    "late_commit_scenarios",
    "setup_line",
]
