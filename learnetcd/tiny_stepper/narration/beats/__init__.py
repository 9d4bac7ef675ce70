"""From a command to a beat: the steps that it takes, and their pictures.

Modules, in reading order: `moment`, `routine`, `cards`, `frames`, `observer`, `stepper`,
`recorder`, `bare`, `stops`, `details`, `requests`, and for the picture of a v3 store,
`stores`, `exchanges`, `beliefs`, `data`.
"""
