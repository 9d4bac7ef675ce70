"""A system: programs that use etcd, the outside world that they act on, and a guarantee.

    class Mailer:                                  what the programs do outside etcd
        async def send(self, day): ...

    async def cron(etcd, mailer, name): ...        an ordinary trio program

    PROGRAMS = {"Ann": cron, "Bob": cron}
    OUTSIDE = Mailer

    def guarantee(mailer):                         checked after each call of the outside
        assert ...

`learnetcd check client` searches for faults that break one, the TUI steps that run, and
`learnetcd demo` runs those of `recipes.uses` on real members. All use the same runner.

Modules, in reading order: `definition` (reads a file), `mistakes` (what a file may get wrong),
`history` (faults, events and verdicts), `process` (one program), `outside` (its calls),
`verdicts` (what an exception means), `runner`.
"""

from learnetcd.recipes.system.runner import fault_of

__all__ = ["fault_of"]
