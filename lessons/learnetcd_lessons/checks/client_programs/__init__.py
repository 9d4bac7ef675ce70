"""How a client program is checked. The modules that learners import are one level up.

A program first runs in its exercise's `scenarios`, which inject each fault at a fixed point, such
as after the first write. A v3 exercise also has `random_faults`: the faults that its task allows,
mixed with fixed seeds. A failure is reduced to the faults that it needs.

    def claim_as_elm(connection):
        connection.other_client("Elm").compare_and_swap("owner", None, "elm")

    random_faults = RandomFaults(
        ClientScenario(RANDOM_FAULTS, "elect S1; settle", setup="api v3"),
        (*WRITE_TIMEOUTS, FAILOVER, Fault("Elm tries to claim the key", claim_as_elm)),
    )

With `random_faults`, the program gets a blocking client with the request methods, results and
exceptions of `Cluster`, and with `sleep` and `save`. Without them it gets `Client`, as the v2
exercises do. The task must mention each fault, and end with `CLIENT_RULES`.

`check_run` gives the verdict, and `explain` can add the cause. In a released exercise, put a
stricter check in `RandomFaults` or a new scenario, and list that scenario in `ADDED_TESTS`.

Modules, in reading order: `direct_connection`, `requests`, `faults`, `scenarios`, `watchdog`,
`check`.
"""
