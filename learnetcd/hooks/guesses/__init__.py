"""Answers a wrong guess at the Python API with the right signature, and a line that works.

Students learn the typed commands first, and guess the methods from them:

    cluster.partition("1|23")    ->   cluster.partition(["S1"], ["S2", "S3"])
    cluster.sleep(10)            ->   cluster.run(seconds=2)

A guess still fails, so that the API has one name for each thing. Only its error changes.

Modules, in reading order: `examples`, `errors`, `python_errors`.
"""
