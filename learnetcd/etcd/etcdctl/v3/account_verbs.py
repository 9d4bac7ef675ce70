"""The rows of the v3 verb table for `auth`, `user` and `role`."""

from learnetcd.etcd.etcdctl.flags import Flag, switch, text
from learnetcd.etcd.etcdctl.verbs import NO_ARGUMENTS, Verb

PREFIX = switch("prefix", "all keys with the prefix <key>")
FROM_KEY = switch("from-key", "all keys greater than or equal to <key>, in byte order")


def account_verb(verb: str, usage: str, arguments: str, argument_error: str, *flags: Flag) -> Verb:
    """Return a user, role or auth verb that requires each `<name>` in `arguments`."""
    group, _, name = verb.partition(" ")
    function = name if group == "auth" else f"{group}_{name.replace('-', '_')}"
    handler = f"v3.commands.accounts:{function}"
    return Verb(verb, usage, arguments, handler, flags, argument_error=argument_error)


USER_NAME_REQUIRED = "command requires user name as its argument"
ROLE_NAME_REQUIRED = "command requires role name as its argument"
CHECKED_BY_HANDLER = ""
"""The `argument_error` of a verb whose number of arguments varies."""
INTERACTIVE = switch("interactive", "prompt for the password; =false reads it from stdin")

ACCOUNTS = (
    account_verb(
        "auth enable",
        "enable authentication",
        NO_ARGUMENTS,
        "auth enable command does not accept any arguments",
    ),
    account_verb(
        "auth disable",
        "disable authentication",
        NO_ARGUMENTS,
        "auth disable command does not accept any arguments",
    ),
    account_verb(
        "auth status",
        "show whether authentication is enabled",
        NO_ARGUMENTS,
        "auth status command does not accept any arguments",
    ),
    account_verb(
        "user add",
        "add a user",
        "<user name or user:password>",
        f"user add {USER_NAME_REQUIRED}",
        text("new-user-password", "the password"),
        switch(
            "no-password", "create the user without a password (certificate authentication only)"
        ),
        INTERACTIVE,
    ),
    account_verb(
        "user delete", "delete a user", "<user name>", f"user delete {USER_NAME_REQUIRED}"
    ),
    account_verb(
        "user get",
        "show a user's roles",
        "<user name>",
        f"user get {USER_NAME_REQUIRED}",
        switch("detail", "also show each role's permissions"),
    ),
    account_verb(
        "user list", "list all users", NO_ARGUMENTS, "user list command requires no arguments"
    ),
    account_verb(
        "user passwd",
        "change a user's password",
        "<user name>",
        f"user passwd {USER_NAME_REQUIRED}",
        INTERACTIVE,
    ),
    account_verb(
        "user grant-role",
        "grant a role to a user",
        "<user name> <role name>",
        "user grant command requires user name and role name as its argument",
    ),
    account_verb(
        "user revoke-role",
        "revoke a role from a user",
        "<user name> <role name>",
        "user revoke-role requires user name and role name as its argument",
    ),
    account_verb("role add", "add a role", "<role name>", f"role add {ROLE_NAME_REQUIRED}"),
    account_verb(
        "role delete", "delete a role", "<role name>", f"role delete {ROLE_NAME_REQUIRED}"
    ),
    account_verb(
        "role get", "show a role's permissions", "<role name>", f"role get {ROLE_NAME_REQUIRED}"
    ),
    account_verb(
        "role list", "list all roles", NO_ARGUMENTS, "role list command requires no arguments"
    ),
    account_verb(
        "role grant-permission",
        "grant a role read, write or readwrite permission on keys",
        "<role name> <permission type> <key> [endkey]",
        CHECKED_BY_HANDLER,
        PREFIX,
        FROM_KEY,
    ),
    account_verb(
        "role revoke-permission",
        "revoke a permission from a role",
        "<role name> <key> [endkey]",
        CHECKED_BY_HANDLER,
        PREFIX,
        FROM_KEY,
    ),
)
