"""Labeling: the words on the cluster's picture, which are decided once for all renderers.

The comment on a special case names a run that needs it: a scene, or some commands. Those begin in a
new cluster of three members, and `led` stands for `elect S1; settle`.

Modules, in reading order: `badges`, `key_messages`, `remarks`, `indexes`.
"""
