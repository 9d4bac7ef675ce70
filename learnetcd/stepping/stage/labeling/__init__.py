"""Labeling: the words on the cluster's picture, which are decided once for all renderers.

Modules, in reading order: `badges`, `key_messages`.
"""
