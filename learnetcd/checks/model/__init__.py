"""The model checker, which explores every run within given bounds.

Modules, in reading order: `start_states`, `moves`, `state_key`, `unlucky`, `model_checker`.
"""
