"""What a program uses: `learnetcd.TinyCluster`.

Modules, in reading order: `cluster`, `handles`, `client`, `v2`, `v3`, `requests`, `hooks`, `run`,
`programs`, `gateway`, `settings`, `history`, `explanations`, `alternatives`.
"""
