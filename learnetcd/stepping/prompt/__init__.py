"""The prompt: type `etcdctl` commands at a simulated cluster.

    prompt = Prompt(Session.open())
    prompt.run("etcdctl put x 1")
    prompt.lines()        # PromptLine("command", "etcdctl put x 1"), PromptLine("output", "OK")

The commands are those of `learnetcd etcdctl`, with a simulated host. Each typed line is a decision
of the run, and the output is computed from the run. Rewinding, branching and sharing therefore
include the transcript, although it is stored nowhere.

An *incident* is an on-call exercise, whose members start, join and leave as strictly as in etcd.

| package | contents |
|---|---|
| `shell` | a small `sh`, whose commands run in simulated time |
| `cluster` | the commands that reach the cluster: `etcdctl`, `kubectl` and faults |
| `kubeadm` | a control plane node around the member, with its files and commands |

Modules, in reading order: `prompt`, `follower`, `terminals`, `completion`, `tables`,
`last_command`.
"""

from learnetcd.stepping.prompt.cluster.faults import is_scene_command
from learnetcd.stepping.prompt.prompt import Prompt
from learnetcd.stepping.prompt.shell.interpreter import can_run
from learnetcd.stepping.prompt.shell.streams import PromptLine

__all__ = ["Prompt", "PromptLine", "can_run", "is_scene_command"]
