"""Checks that search both editions for bugs, and measure their speed.

    random_runs/      seeded simulations with random faults
    model/            the model checker
    crash_points/     power failures at every file system call
    mutation/         planted bugs that the checks must find
    jobs/             the processes that run all of these
    fault_injection/  real servers, killed and partitioned
    tiny/             seeded faults on the tiny edition
    raft_lab/         the tests for a student's own Raft
    bench/            the benchmarks

`docs/verification.md` says what each method proves, and how to read a finding.

Modules, in reading order: `jepsen_history`, `shrinking`.
"""
