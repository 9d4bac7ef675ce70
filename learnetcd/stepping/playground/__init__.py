"""The playground: a cluster under a steady load, whose disks and distances the reader changes.

    sandbox = Sandbox.open()
    sandbox.change("disk", 500, member=1)
    sandbox.advance(3000)
    sandbox.timings.latest.parts          # waiting for S1's disk, the network, ...

Modules, in reading order: `settings`, `graph`, `timings`, `goals`, `sandbox`.
"""
