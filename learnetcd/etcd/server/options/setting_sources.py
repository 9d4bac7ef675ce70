"""Where settings come from (flags, the environment and files), and their precedence.

    etcd --name infra0              the flag
    ETCD_NAME=infra0 etcd           the variable, if the flag is not given
    etcd --config-file etcd.yml     the file alone: all other flags and variables are ignored

Setting both a flag and its variable is an error, because one of them would be ignored. Each source
produces one `GivenSetting` per flag, holding the value and its origin so that errors can say where
it came from. A bad flag is a usage error (exit code 2), while a bad variable or file exits with 1.

`--environment-file` names a file of variables (`environment_file`). Flags and the process's own
environment take precedence over it.

Differs: unknown lines in the configuration file cause a warning; etcd ignores them silently. An
empty variable counts as unset, without a warning.

Source: etcd 3.4 etcdmain/config.go, pkg/flags/flag.go; Go's package flag.
"""

import re
from collections.abc import Callable, Mapping, Sequence

from learnetcd.errors import UserError, closest_match
from learnetcd.etcd.server.options.environment_file import from_environment_file
from learnetcd.etcd.server.options.flag_values import DURATION, InvalidValueError, ValueKind
from learnetcd.etcd.server.options.flags import FLAG_OF_NAME, FLAGS, Flag, FlagSupport
from learnetcd.etcd.server.options.replaced_flags import (
    unknown_flag_hint,
    unknown_variable_warnings,
)
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.input_limits import TEXT_FILE


class FlagUsageError(UserError):
    """The command line has an unknown flag or a bad value."""


@fast_dataclass(frozen=True, slots=True)
class GivenSetting:
    """The value that one source gives to a flag."""

    flag: Flag
    origin: str
    """The place: `--max-wals`, `ETCD_MAX_WALS`, or a line of a file."""
    value: object
    """The value as parsed by the flag's kind."""


def gather_settings(
    args: Sequence[str], environ: Mapping[str, str], read_file: Callable[[str], str]
) -> tuple[list[GivenSetting], list[str]]:
    """Collect the values from all applicable sources, and any warnings."""
    command_line = from_command_line(args)
    environment_file = _flag_or_variable("environment-file", command_line, environ)
    if environment_file:
        text = read_text_file(environment_file, read_file)
        # Flags and the environment itself win: the user may have set them for this one start.
        variables = from_environment_file(environment_file, text)
        for setting in command_line.values():
            variables.pop(setting.flag.env_variable, None)
        environ = variables | {name: value for name, value in environ.items() if value}
    config_file = _flag_or_variable("config-file", command_line, environ)
    if config_file:
        given, warnings = from_config_file(config_file, read_text_file(config_file, read_file))
        return given, [*warnings, *ignored_setting_warnings(config_file, command_line, environ)]
    from_variables, warnings = from_environment(environ, command_line)
    given = [*command_line.values(), *from_variables]
    require_advertised_urls(given)
    return given, warnings


def require_advertised_urls(given: Sequence[GivenSetting]) -> None:
    """Reject --listen-client-urls without --advertise-client-urls, whose default is wrong.

    As in etcd, a configuration file may leave it out.
    """
    names = {setting.flag.name for setting in given}
    is_proxy = any(setting.flag.name == "proxy" and setting.value != "off" for setting in given)
    if is_proxy:
        return  # a proxy advertises no address
    if "listen-client-urls" in names and "advertise-client-urls" not in names:
        raise UserError(
            "--advertise-client-urls is required when --listen-client-urls is set: it gives "
            "clients an address that they can reach."
        )


def ignored_setting_warnings(
    config_file: str, command_line: Mapping[str, GivenSetting], environ: Mapping[str, str]
) -> list[str]:
    """Name the settings that a configuration file overrides."""
    ignored = {f"--{name}" for name in command_line}
    ignored |= {name for name in environ if name.startswith("ETCD_")}
    ignored -= {"--config-file", "ETCD_CONFIG_FILE"}
    ignored -= {"--environment-file", "ETCD_ENVIRONMENT_FILE"}  # its variables are named
    if not ignored:
        return []
    return [f"Because {config_file} is used, these are ignored: {', '.join(sorted(ignored))}."]


def _flag_or_variable(
    name: str, command_line: Mapping[str, GivenSetting], environ: Mapping[str, str]
) -> str:
    """The value of a flag on the command line, or else that of its variable, or ""."""
    variable = FLAG_OF_NAME[name].env_variable
    return typed_flag_value(command_line, name) or environ.get(variable, "")


def typed_flag_value(command_line: Mapping[str, GivenSetting], name: str) -> str:
    """The value of a flag on the command line, or ""."""
    return str(command_line[name].value) if name in command_line else ""


def read_text_file(path: str, read_file: Callable[[str], str]) -> str:
    """The text of a file, or an error that says why it can't be read."""
    try:
        return read_file(path)
    except OSError as error:
        raise UserError(f"Cannot read {path}: {error.strerror}.") from error
    except UnicodeDecodeError as error:
        raise UserError(f"{path} is not a text file: byte {error.start} is not UTF-8.") from error


# --- the command line ---------------------------------------------------------------------------


def from_command_line(args: Sequence[str]) -> dict[str, GivenSetting]:
    """Flags in Go's forms: one dash or two, the value after `=` or in the next word."""
    given: dict[str, GivenSetting] = {}
    rest = list(args)
    while rest:
        arg = rest.pop(0)
        if arg == "--" and not rest:
            break
        flag, value = split_argument(arg)
        if value is None and flag.kind.is_switch:
            value = "true"
        elif value is None and rest:
            value = rest.pop(0)
        elif value is None:
            raise FlagUsageError(
                f"--{flag.name} needs a value: --{flag.name}={flag.kind.placeholder}"
            )
        given[flag.name] = GivenSetting(flag, f"--{flag.name}", read_flag_value(flag, value))
    return given


def split_argument(arg: str) -> tuple[Flag, str | None]:
    """Split `--max-wals=5`; None if the word has no value."""
    # One or two dashes, the name, and optionally "=" and the value.
    match = re.fullmatch("--?([^-=][^=]*)(?:=(.*))?", arg, re.DOTALL)
    if match is None and arg.startswith("-") and arg not in {"-", "--"}:
        raise FlagUsageError(f"{arg!r} is not a flag. Expected --name=VALUE.")
    if match is None:
        raise UserError(f"{arg!r} is not a valid flag. The server takes no positional arguments.")
    name, value = match.groups()
    if name not in FLAG_OF_NAME:
        hint = unknown_flag_hint(name, lambda suggestion: f"--{suggestion}")
        raise FlagUsageError(f"There is no flag --{name}.{hint}")
    return FLAG_OF_NAME[name], value


def read_flag_value(flag: Flag, text: str) -> object:
    """Parse a flag's value, treating an invalid one as a usage error."""
    try:
        return flag.kind.read(text)
    except InvalidValueError as error:
        raise FlagUsageError(f"--{flag.name}={text}: {error}.") from error


# --- the environment ----------------------------------------------------------------------------


def from_environment(
    environ: Mapping[str, str], command_line: Mapping[str, GivenSetting]
) -> tuple[list[GivenSetting], list[str]]:
    """The variables of flags that were not typed, and a warning for each unknown one."""
    flag_of_variable = {flag.env_variable: flag for flag in FLAGS}
    given = []
    unknown = []
    for variable, text in sorted(environ.items()):
        flag = flag_of_variable.get(variable)
        if flag is None:
            if text and variable.startswith("ETCD_"):
                unknown.append(variable)
        elif flag.name in command_line:
            raise UserError(
                f"Both {variable} and --{flag.name} are set. Unset the variable, or omit the flag."
            )
        elif text:
            given.append(GivenSetting(flag, variable, read_value(flag.kind, variable, text)))
    return given, unknown_variable_warnings(unknown)


def read_value(kind: ValueKind, origin: str, text: str) -> object:
    """A value from a variable or a file."""
    try:
        return kind.read(text)
    except InvalidValueError as error:
        raise UserError(f"{origin}={text}: {error}.") from error


# --- etcd's configuration file ------------------------------------------------------------------

SECTIONS = {
    "client-transport-security": {
        "cert-file": "cert-file",
        "key-file": "key-file",
        "client-cert-auth": "client-cert-auth",
        "trusted-ca-file": "trusted-ca-file",
        "auto-tls": "auto-tls",
    },
    "peer-transport-security": {
        "cert-file": "peer-cert-file",
        "key-file": "peer-key-file",
        "client-cert-auth": "peer-client-cert-auth",
        "trusted-ca-file": "peer-trusted-ca-file",
        "auto-tls": "peer-auto-tls",
        "allowed-cn": "peer-cert-allowed-cn",
        "allowed-hostname": "peer-cert-allowed-hostname",
    },
}
"""The two sections of the file whose lines have other names than the flags."""


def from_config_file(path: str, text: str) -> tuple[list[GivenSetting], list[str]]:
    """The settings in etcd's YAML file, and a warning for each unknown line."""
    given = []
    warnings = []
    for name, flag_name, value in config_file_entries(path, text):
        flag = FLAG_OF_NAME.get(flag_name)
        if value is None or value == "":
            continue  # as in etcd's sample file, this means the default
        if flag is None:
            hint = no_break_space_hint(name) or unknown_line_hint(name)
            warnings.append(f"{path}: {name!r} is not a setting, and is ignored.{hint}")
        else:
            parsed = read_yaml_value(path, name, flag, value)
            given.append(GivenSetting(flag, f"{name} in {path}", parsed))
    return given, warnings


def unknown_line_hint(name: str) -> str:
    """A hint for an unknown line. Within a section, it names only that section's lines."""
    section, _, inner = name.rpartition(": ")
    if section not in SECTIONS:
        return unknown_flag_hint(inner, format_name=str)
    inner = inner.removeprefix("peer-")
    if inner == "ca-file":
        return " Use trusted-ca-file with client-cert-auth instead."
    closest = closest_match(inner, list(SECTIONS[section]))
    return f" Did you mean {closest!r}?" if closest else ""


def config_file_entries(path: str, text: str) -> list[tuple[str, str, object]]:
    """For each line: its name in the file, the name of the flag, and the value."""
    lines: list[tuple[str, str, object]] = []
    for key, value in load_yaml(path, text).items():
        name = key.lower()  # Go matches the fields of JSON in any case
        if name not in SECTIONS:
            lines.append((key, name, value))
        elif isinstance(value, dict) and not any(":" in inner for inner in value):
            for inner, inner_value in value.items():
                flag_name = SECTIONS[name].get(inner.lower(), "")
                lines.append((f"{name}: {inner}", flag_name, inner_value))
        elif value is not None:
            raise UserError(
                f"{name} in {path}: expected indented 'NAME: VALUE' lines, with a space after the "
                f"colon and no dash, not {value!r}.{no_break_space_hint(value)}"
            )
    return lines


HAS_VARIABLES = re.compile(r"(?m)^[\s#]*(export\s+)?ETCD_\w+\s*=")
"""A line such as `ETCD_NAME=...`, even if it is commented out."""
STRING_SETTINGS = {
    flag.name for flag in FLAGS if flag.kind.in_yaml in (str, list) and flag.kind is not DURATION
}


def load_yaml(path: str, text: str) -> dict[str, object]:
    """Parse the file as a dictionary, or raise an error that explains why it is not one."""
    from learnetcd.util import yaml_files  # slow to import, and few servers need it

    hint = no_break_space_hint(text)
    if HAS_VARIABLES.search(text):
        hint = " Is it an environment file? Use --environment-file for it."
    # Differs: a configuration file may have `name: y` or `name: 1e3`. etcd requires quotes there.
    documents = yaml_files.documents(
        text, max_characters=TEXT_FILE.maximum, string_keys=STRING_SETTINGS
    )
    try:
        loaded = next(documents, None)
    except yaml_files.YamlError as error:
        raise UserError(
            f"{path}, line {error.line}: invalid YAML: {error.problem}.{hint}"
        ) from error
    if isinstance(loaded, dict):
        return loaded
    if loaded is None:
        return {}
    raise UserError(f"{path}: expected 'NAME: VALUE' lines.{hint}")


def read_yaml_value(path: str, name: str, flag: Flag, value: object) -> object:
    """A value of the file. As in etcd, a number is not accepted as text, nor text as a number."""
    if flag.kind is DURATION and type(value) is int:
        value = f"{value}ns"  # the only form that etcd reads
    if type(value) is not flag.kind.in_yaml and flag.support is FlagSupport.HONOURED:
        type_names = {bool: "true or false", int: "a number", list: "a list", str: "a string"}
        expected = type_names[flag.kind.in_yaml]
        hint = no_break_space_hint(value) or quotes_hint(value, flag)
        raise UserError(f"{name} in {path}: expected {expected}, not {value!r}.{hint}")
    # Write the value as on a command line, so that one parser serves all sources.
    if isinstance(value, list):
        text = ",".join(map(str, value))
    elif isinstance(value, bool):
        text = str(value).lower()
    else:
        text = str(value)
    return read_value(flag.kind, f"{name} in {path}", text)


def quotes_hint(value: object, flag: Flag) -> str:
    """A hint for a value whose only fault is that it has quotes, or lacks them."""
    if flag.kind.in_yaml is str and isinstance(value, int | float):
        return " Put it in quotes."
    unquoted = {int: "-?[0-9]+", bool: "true|false"}.get(flag.kind.in_yaml)
    if unquoted and isinstance(value, str) and re.fullmatch(unquoted, value):
        return " Remove the quotes."
    return ""


def no_break_space_hint(value: object) -> str:
    """A hint for text that was copied from a web page, where such a space looks like any other."""
    if isinstance(value, str) and "\N{NO-BREAK SPACE}" in value:
        return " It has a no-break space (U+00A0). Replace that with an ordinary space."
    return ""
