"""What `Cluster` and `TinyCluster` both offer a program: hooks, waiting, members and requests.

    tiny_stepper/frontends/api  --+
                        +-->  hooks  -->  a program's functions, called with `learnetcd.events`
    stepping/cluster  --+

    common/   the base classes of a cluster, a member and a request
    programs/ the clock and the network of `run_program`
    guesses/  the errors that answer a wrong guess at the API

Modules, in reading order: `hooks`, `notebook`; the values `entry`, `literals` and `results`;
`arguments`, `wrong_attributes`, `determinism`, `freezer`.
"""
