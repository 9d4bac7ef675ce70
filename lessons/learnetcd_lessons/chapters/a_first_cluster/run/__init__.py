"""The page on real members, which follows "etcd in one hour".

Stored notebooks name its terminal blocks by their positions, so a new block goes last.
"""
