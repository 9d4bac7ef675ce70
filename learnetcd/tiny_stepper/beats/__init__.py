"""From a command to a beat: the steps that it takes, and their pictures.

Modules, in reading order: `moment`, `step`, `routine`, `cards`, `frames`, `observer`, `stepper`,
`recorder`, `bare`, `stops`, `details`.
"""
