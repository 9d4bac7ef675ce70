"""The prompt: type `etcdctl` commands at a simulated cluster.

    prompt = Prompt(Session.open())
    prompt.run("etcdctl put x 1")
    prompt.lines()        # PromptLine("command", "etcdctl put x 1"), PromptLine("output", "OK")

The commands are those of `learnetcd etcdctl`, with a simulated host. Each typed line is a decision
of the run, and the output is computed from the run. Rewinding, branching and sharing therefore
include the transcript, although it is stored nowhere.

Modules, in reading order: `prompt`, `follower`, `shell`, `terminals`, `scheduler`, `etcdctl`,
`gateway`, `membership`, `endpoints`, `syntax`, `interpreter`, `streams`, `arithmetic`,
`utilities`, `filters`, `job_control`, `faults`, `pasted`, `hints`, `tables`, `completion`,
`kubectl`, `api_calls`, `kubectl_output`, `journal`.
"""

from learnetcd.prompt.faults import is_scene_command
from learnetcd.prompt.interpreter import can_run
from learnetcd.prompt.prompt import Prompt
from learnetcd.prompt.streams import PromptLine

__all__ = ["Prompt", "PromptLine", "can_run", "is_scene_command"]
