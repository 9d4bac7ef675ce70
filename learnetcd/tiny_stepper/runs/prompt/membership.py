"""The operator's commands that the user can type after `$`, in the form of etcdctl's v2."""

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.narration.beats.moment import Command, operate

ARGUMENTS = {
    "member list": (),
    "member add": ("NAME", "URL"),
    "member remove": ("ID",),
    "cluster-health": (),
}
HINTS = {
    "member add": " For example: member add S4 http://s4:2380",
    "member remove": " `member list` shows the IDs.",
}


def parse_member_command(verb: str, arguments: list[str]) -> Command | None:
    """Parse a command, or raise `UserError`. Return None if it is not about the members."""
    if verb not in ARGUMENTS:
        return None
    expected = ARGUMENTS[verb]
    if len(arguments) != len(expected) or any(word.startswith("-") for word in arguments):
        typed = " ".join([verb, *arguments])
        usage = " ".join([verb, *expected])
        raise UserError(f"Expected `{usage}`, but got `{typed}`.{HINTS.get(verb, '')}")
    return operate(verb, "", *arguments)
