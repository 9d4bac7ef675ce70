"""What the shell says besides a command's output: what it cannot run, and what to try next."""

import re
from collections.abc import Sequence

from learnetcd.errors import did_you_mean
from learnetcd.etcd.etcdctl.v3 import hints as etcdctl_hints
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL
from learnetcd.stepping.prompt.cluster import faults
from learnetcd.stepping.prompt.shell.scheduler import Job

HELP = """\
Type etcdctl commands; the word `etcdctl` is optional. `help get` explains one.
Keys: put x 1, get x --rev=2, del x, txn -i, watch x, compaction 3
Leases: lease grant 5, lock shop, elect main me
`sleep 5` passes simulated time. `jobs` lists what still runs; `kill %1` stops it.
Diagnose: endpoint status, alarm list, logs S1, ps, ls, curl 127.0.0.1:2379/metrics
Members: member list, member add, member remove, move-leader 2
Repair: stop S1, start S1 FLAGS, etcd --help, defrag
Backups: snapshot save FILE, etcdutl snapshot restore
Kubernetes: kubectl get pods, kubectl help
Faults: crash S1, restart S1, pause S1, resume S1, time out S1
Network: partition 1|23, cut 1>3, heal, delay S1>S2 500
"""
READS_INPUT = "This command reads what you type. End with the line ^D, or cancel with ^C."
FAULTS = f"To cause a fault, type {faults.EXAMPLES}."
FILTERS = "The filters here are grep, awk, cut, head, tail, sort, uniq, wc, jq and base64."
METRICS = "curl -s 127.0.0.1:2379/metrics | grep"
NO_SYSTEM_FILES = "Members have no such files here. Type `logs S1`, or `ps` for their flags."
QUOTA = "etcd's quota is a separate limit. Type `endpoint status -w fields | grep Size`."
RUNS_AS_ROOT = "The members run as root here. On a real machine, etcd's user must own its files."
ONE_USER = "Everything runs as root here, so -u has no effect."
NO_CONTAINERS = "There are no containers here, so the command runs directly."
SIMULATED_CLOCK = "The clock is simulated, and every run starts at the same time."
GOING_BACK = "To try again, go back to an earlier step, until your command itself has disappeared."
SHELL_BUILTINS = re.compile(
    r"\.|unalias|break|builtin|command|continue|declare|eval|exec|exit|getopts|let|local"
    r"|mapfile|readarray|readonly|return|shift|shopt|source|trap|typeset|set [-+].*"
)
ADVICE = {
    "yq|sed|tr|tee|paste|column|strings|hexdump|xxd|fgrep|rg": FILTERS,
    "xargs": "Use a loop, as in `COMMAND | while read key; do get $key; done`.",
    "vim?|nano": "Members have only flags. `ps` shows them, and `restart S1 FLAGS` sets them.",
    "wget|nc|telnet|http": "Type `curl 127.0.0.1:2379/health`.",
    "find|tree|stat|file|ll|lsblk|mount": "Type `ls -lR`, `du -h` or `df -h`.",
    "iostat|iotop|fio|dd|vmstat|sar": f"For a disk's latency, type `{METRICS} fsync`.",
    "ping|mtr|traceroute": f"Type `endpoint health --cluster`, or `{METRICS} round_trip`.",
    "ss|netstat|lsof|ip|ifconfig|dig|nslookup": "`ps` and `member list` show the addresses.",
    "whoami|id|su|uname|which|type": "You are root, on the host of all members. Type `help`.",
    "printenv": "Show a variable with `echo $NAME`.",
    "md5sum|sha(1|512)?sum|cksum|cmp": "Compare files with `sha256sum`.",
    "tar|gzip|rsync|scp|ln": "Copy files with `cp -a`.",
    "h?top|free|uptime|dmesg": "The host has CPU and memory to spare. Try `logs S1`.",
    "ssh|hostname": "This shell reaches every member. Name one, as in `logs S2` or `stop S2`.",
    "service|docker|podman|crictl|pgrep|pkill|killall": "Type `ps`, `logs S1` or `restart S1`.",
    "reboot|iptables|tc|isolate": FAULTS,
    "learnetcd": "Run it in another terminal. In a clone, its path is `.venv/bin/learnetcd`.",
    "python3?|kubeadm|openssl|apt(-get)?|brew": "It needs a real machine.",
    "undo|reset|back|rewind": GOING_BACK,
    "run|settle|next|step": "To let time pass, type `sleep 3`.",
    "delete|remove": "To delete a key, type `del KEY`.",
    "exit|quit|logout": "Press Esc to leave the prompt.",
}
"""What to do instead of a command that the prompt lacks, by a pattern for its name."""


def is_shell_builtin(words: Sequence[str]) -> bool:
    """Whether a command would change the shell itself, so that later commands depend on it."""
    return any(SHELL_BUILTINS.fullmatch(text) for text in (words[0], " ".join(words)))


def unknown_command_hint(name: str) -> str:
    """Advice about a command that the prompt lacks."""
    for pattern, advice in ADVICE.items():
        if re.fullmatch(pattern, name):
            return advice
    if SHELL_BUILTINS.fullmatch(name):
        return ""
    known = etcdctl_hints.hint(name, ETCDCTL.name).strip()
    names = ["etcdctl", *ETCDCTL.subcommands(""), *faults.VERBS, "logs", "curl", "etcdutl"]
    return known or did_you_mean(name, names) or "Type `help`."


def missing_file_hint(name: str) -> str:
    """Advice about a file that only a real machine has."""
    if name.startswith("/var/lib/etcd"):
        return "`ps` shows each member's --data-dir."
    if name.startswith(("/etc/", "/var/log")):
        return NO_SYSTEM_FILES
    return ""


def unfinished_hint(wanted: str) -> str:
    """Say what an unfinished command waits for."""
    return f"Waiting for {wanted}. Ctrl+C cancels the command."


def job_hint(job: Job) -> str:
    """Announce a background job."""
    return f"Job {job.number} keeps running. `kill %{job.number}` or Ctrl+C stops it."
