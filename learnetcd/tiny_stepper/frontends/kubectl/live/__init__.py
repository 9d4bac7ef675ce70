"""`learnetcd kubernetes --tiny`: a real control plane on tiny members, told as it happens.

Modules, in reading order: `privacy` (what is kept), `audit` (who asked), `reports` (what fails),
`recorder`, `session`, `command`.
"""
