"""Turns a wrong guess at the Python API into the line to write.

Students learn the typed commands first, and guess the methods from them:

    cluster.partition("12|34")   ->   cluster.partition(["S1", "S2"], ["S3", "S4"])
    mine.sleep(10)               ->   mine.run(seconds=10)

A guess still fails, so that the API has one name for each thing. Only its error changes.

Modules, in reading order: `errors`, `call`, `source`, `rewriting`, `faults`, `requests`,
`attributes`, `python_errors`.
"""
