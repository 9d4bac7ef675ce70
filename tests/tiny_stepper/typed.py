"""What a typed command asks of its member first."""

from learnetcd.tiny_stepper.runs.prompt.actions import with_whole_ids
from learnetcd.tiny_stepper.runs.prompt.commands import parse_one
from learnetcd.tiny_stepper.simulator.etcdctl.invocation import parse_line
from learnetcd.tiny_stepper.simulator.etcdctl.requests import describe
from learnetcd.tiny_stepper.simulator.etcdctl.verbs import first_request


def request_of(line):
    invocation = parse_line(line)
    return describe(first_request(invocation, line.stdin), invocation)


def parse_command(text, leases=()):
    """The v3 request of one command."""
    return request_of(with_whole_ids(parse_one(text), leases)).message
