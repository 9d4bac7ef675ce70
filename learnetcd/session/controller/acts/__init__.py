"""The controller's actions, each a plain function of the form `act(controller, words)`.

Modules, in reading order: `stepping`, `faults`, `changing_members`, `requests`, `predicting`,
`setting`, `exporting`.
"""
