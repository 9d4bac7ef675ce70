"""The settings of etcd that the tiny edition lacks. It refuses those that would change a result."""

from argparse import Namespace

from .printer import warn

# To ignore one of these would be unsafe, so it must be empty or false...
UNSUPPORTED = """
    cert-file key-file client-cert-auth trusted-ca-file auto-tls peer-cert-file peer-key-file
    peer-client-cert-auth peer-trusted-ca-file peer-auto-tls cors host-whitelist discovery
    discovery-srv wal-dir config-file
""".split()  # noqa: SIM905 (a list would take a line for each)
# ...or else describe what we do anyway.
FIXED = {"proxy": "off", "auth-token": "simple", "enable-v2": "true"}
# These only tune a server, or a feature that is refused above.
IGNORED = """
    max-snapshots max-wals snapshot-count heartbeat-interval election-timeout pre-vote
    initial-election-tick-advance strict-reconfig-check quota-backend-bytes max-request-bytes
    max-txn-ops max-concurrent-streams backend-batch-interval backend-batch-limit
    backend-bbolt-freelist-type unsafe-no-fsync enable-grpc-gateway grpc-keepalive-min-time
    grpc-keepalive-interval grpc-keepalive-timeout socket-reuse-address socket-reuse-port
    discovery-fallback discovery-proxy proxy-failure-wait proxy-refresh-interval proxy-dial-timeout
    proxy-write-timeout proxy-read-timeout auth-token-ttl bcrypt-cost cipher-suites tls-min-version
    tls-max-version debug logger log-format log-level log-package-levels log-output log-outputs
    enable-log-rotation log-rotation-config-json enable-pprof metrics listen-metrics-urls
    warning-apply-duration watch-progress-notify-interval feature-gates
    experimental-backend-bbolt-freelist-type experimental-compact-hash-check-enabled
    experimental-corrupt-check-time experimental-initial-corrupt-check
    experimental-warning-apply-duration experimental-watch-progress-notify-interval
""".split()  # noqa: SIM905
ALL = [*UNSUPPORTED, *FIXED, *IGNORED]

BOOLEANS = {"true": "true", "t": "true", "1": "true", "false": "false", "f": "false", "0": "false"}


def check(options: Namespace) -> None:
    """Raise `ValueError` for a setting that we would not honor, unless it is harmless."""
    given = {flag: value for flag in ALL if (value := getattr(options, flag))}
    for flag, value in given.items():
        if flag not in IGNORED and BOOLEANS.get(value.lower(), value) != FIXED.get(flag, "false"):
            variable = "ETCD_" + flag.upper().replace("-", "_")
            advice = "Remove it, or use `learnetcd serve`."
            raise ValueError(f"the tiny edition does not support --{flag} ({variable}). {advice}")
    if ignored := [flag for flag in given if flag in IGNORED]:
        warn(f"these settings have no effect in the tiny edition: {', '.join(ignored)}")
