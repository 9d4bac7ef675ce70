"""The prompt's commands that reach the simulated cluster: `etcdctl`, `kubectl` and faults.

Whatever takes simulated time is a generator (`Steps`) that yields a `Wait` to the shell's
scheduler. Members are identified by their numbers, and 0 stands for none.

| subject | modules, in reading order |
|---|---|
| etcdctl | `etcdctl`, `simulated_host`, `simulated_clients`, `etcdctl_lines`, `backups` |
| its requests | `endpoints`, `connection`, `membership`, `roster`, `v2` |
| kubectl | `kubectl`, `api_calls`, `kubectl_input`, `kubectl_output` |
| the members' processes | `faults`, `processes`, `member_flags`, `startup`, `auto_compaction` |
| their metrics and logs | `monitor`, `diagnosis` |
"""
