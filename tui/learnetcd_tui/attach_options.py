"""The options of `--attach`: etcdctl's flags and variables, under their v2 and v3 names.

    --ca-file   ETCDCTL_CA_FILE   --cacert   ETCDCTL_CACERT       the first that is set wins

A v3 variable may have been exported for another cluster, so it is ignored if the server can be
reached only without it. Beside a v2 flag for the same purpose, TLS or the login, it is only a
fallback: scripts exist that combine the two, and others that rely on the flag alone.
"""

import os
import re
import sys
from argparse import Namespace
from contextlib import suppress
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.credentials import credential_env_vars, env_var_for_flag
from learnetcd.etcd.etcdctl.flags import parse_bool
from learnetcd.etcd.net.credentials import Credentials, credentials_from_environment
from learnetcd.etcd.server.observe import login_probe, tls_probe
from learnetcd_tui.narrate import is_command
from learnetcd_tui.options import is_server_url

DEFAULT_ENDPOINT = "127.0.0.1:2379"
V3_FILES = {"ca_file": "cacert", "cert_file": "cert", "key_file": "key"}
V3_TLS_OPTIONS = (*V3_FILES.values(), "insecure_skip_tls_verify")
V3_LOGIN_OPTIONS = ("user", "password")


def connection_settings(args: Namespace) -> tuple[list[str], Credentials]:
    """Return the servers' URLs, and the credentials to present to them.

    A script's first line may be read as its password. If it is a command, it goes to `args.unread`.
    """
    endpoints = _endpoints(args)
    addresses = [endpoint for endpoint in endpoints if _is_address(endpoint)]
    demands_tls = _value(args, "ca_file") or _value(args, "cert_file") or args.cacert or args.cert
    suggests_tls = _skips_verification(args) or _value(args, "cacert") or _value(args, "cert")
    is_downgraded = bool(suggests_tls) and not demands_tls and tls_probe.are_plain(addresses)
    scheme = "https" if (demands_tls or suggests_tls) and not is_downgraded else "http"
    urls = [
        f"{scheme}://{endpoint}" if endpoint in addresses else endpoint for endpoint in endpoints
    ]
    secure_urls = [url for url in urls if url.lower().startswith("https:")]

    certificates = _choose_certificates(args, secure_urls)
    user = _user(args, is_downgraded=is_downgraded)
    login = _load({"username": user})
    credentials = replace(certificates, username=login.username, password=login.password)
    if ":" in (args.user or "") and args.password and not _value(args, "username"):
        return urls, replace(certificates, username=args.user, password=args.password)  # as etcdctl

    exported = os.environ.get(env_var_for_flag("password"))
    was_asked = user and ":" not in user
    if was_asked and exported and exported != login.password:
        is_accepted = login_probe.accepts_password(urls, credentials)
        # Any other line may be a wrong password, which an error about its keys would print.
        if not is_accepted and not sys.stdin.isatty() and is_command(login.password):
            args.unread = login.password
            is_accepted = False
        if is_accepted is False:
            credentials = replace(credentials, password=exported)
    return urls, credentials


def _choose_certificates(args: Namespace, secure_urls: list[str]) -> Credentials:
    """Add the v3 variables to a v2 flag only if the servers cannot be reached without them."""
    combined = Namespace(**vars(args))
    for name in V3_TLS_OPTIONS:
        setattr(combined, name, getattr(args, name) or os.environ.get(env_var_for_flag(name)))
    if _value(args, "ca_file") or args.cacert:  # a variable must not turn off that verification
        combined.insecure_skip_tls_verify = args.insecure_skip_tls_verify
    if any(getattr(combined, name) and not _value(args, name) for name in V3_TLS_OPTIONS):
        for options in (args, combined):
            with suppress(UserError):
                certificates = _certificates(options, secure_urls)
                if login_probe.accepts_certificates(secure_urls, certificates):
                    return certificates
    return _certificates(args, secure_urls)


def _certificates(args: Namespace, secure_urls: list[str]) -> Credentials:
    files = {}
    for v2_name, v3_name in V3_FILES.items():
        files[v2_name] = _value(args, v2_name)
        if secure_urls and not files[v2_name]:
            files[v2_name] = _value(args, v3_name)
    try:
        certificates = replace(_load(files), verifies_server=not _skips_verification(args))
    except UserError as error:
        raise UserError(f"{error}{_name_variables(args, str(error))}") from None

    is_ca_exported = certificates.ca_file and not (_value(args, "ca_file") or args.cacert)
    if is_ca_exported and tls_probe.needs_system_ca(secure_urls[0], certificates.files):
        return replace(certificates, ca_file="")
    return certificates


def _load(settings: dict[str, str]) -> Credentials:
    """Check the files among these v2 flags, and ask for a missing password."""
    variables = {env_var_for_flag(name): value for name, value in settings.items()}
    return credentials_from_environment(credential_env_vars(variables, {}))


def _skips_verification(args: Namespace) -> bool:
    return bool(parse_bool(_value(args, "insecure_skip_tls_verify")))


def _endpoints(args: Namespace) -> list[str]:
    """As for etcdctl, an endpoint is a URL, or a host and a port."""
    words = [*filter(None, args.attach), *(args.endpoints or ())]
    words = words or [os.environ.get("ETCDCTL_ENDPOINTS") or DEFAULT_ENDPOINT]
    endpoints = [endpoint.strip() for word in words for endpoint in word.split(",")]
    for endpoint in endpoints:
        if not is_server_url(f"http://{endpoint}" if _is_address(endpoint) else endpoint):
            raise UserError(
                f"--attach expects a URL such as http://127.0.0.1:2379, not {endpoint!r}."
            )
    return endpoints


def _user(args: Namespace, *, is_downgraded: bool) -> str:
    """NAME:PASSWORD, or a name whose password is to be asked for."""
    user = _value(args, "username") or _value(args, "user")
    if user and ":" not in user and (password := _value(args, "password")):
        user = f"{user}:{password}"
    if _value(args, "username") or args.user:
        return user
    if is_downgraded:  # someone who expects TLS has not agreed to send a password without it
        return ""
    if ":" not in user and not sys.stdin.isatty():  # a prompt would take a line of a script's keys
        return ""
    return user


def _name_variables(args: Namespace, error: str) -> str:
    """Say where the files in an error come from, if the user did not type them."""
    return "".join(
        f" {path} comes from {env_var_for_flag(name)}."
        for name in (*V3_FILES, *V3_FILES.values())
        if not getattr(args, name) and (path := _value(args, name)) and path in error
    )


def _is_address(endpoint: str) -> bool:
    return re.fullmatch(r"[^/]+:\d+", endpoint) is not None


def _value(args: Namespace, name: str) -> str:
    """The value of a flag, or else of its variable."""
    has_v2_files = any(getattr(args, flag) for flag in V3_FILES)
    if (has_v2_files and name in V3_TLS_OPTIONS) or (args.username and name in V3_LOGIN_OPTIONS):
        return str(getattr(args, name) or "")
    return str(getattr(args, name) or os.environ.get(env_var_for_flag(name), ""))
