"""What a program uses: `learnetcd.TinyCluster`.

Modules, in reading order: `cluster`, `settings`, `base`, `network`, `handles`, `client`, `v2`,
`v3`, `requests`, `commands`, `hooks`, `run`, `programs`, `gateway`, `history`, `explanations`,
`alternatives`.
"""
