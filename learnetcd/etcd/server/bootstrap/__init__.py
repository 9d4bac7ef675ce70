"""Bootstrap: how a new member finds its cluster, and announces itself to it.

Modules, in reading order: `discovery`, `srv`, `url_resolution`, `first_start`, `preflight`,
`attributes`.
"""
