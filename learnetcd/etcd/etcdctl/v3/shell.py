"""The interactive shell for the v3 verbs, built on the v2 shell.

$ learnetcd etcdctl shell
ctl> put /msg hello
curl -X POST http://127.0.0.1:2379/v3/kv/put -d '{"key":"L21zZw==","value":"aGVsbG8="}'
OK
"""

from functools import partial

from learnetcd.etcd.etcdctl import shell as v2_shell
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.v3.completion import candidates
from learnetcd.etcd.etcdctl.v3.programs import PROGRAMS


def shell(call: Call) -> None:
    """Run each line, continuing after failures."""
    from learnetcd.etcd.etcdctl.v3 import line  # a circular import, through the verb table

    global_flags = {**call.global_flags, "curl": True}
    program = PROGRAMS[call.program]
    execute = partial(line.execute, global_flags=global_flags, program=program)
    v2_shell.run_repl(call, execute, partial(candidates, program=program))
