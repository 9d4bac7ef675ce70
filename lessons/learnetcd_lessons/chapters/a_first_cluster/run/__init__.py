"""The page on real members, which follows "etcd in one hour".

Stored notebooks name its terminal blocks by their positions, so a new block goes last. The sixth
once used the v2 API, and changed nothing in the v3 store. Its successor must not either.
"""
