"""The acts: what a key means at the controller, one plain function each, `act(controller, words)`.

Pages, in reading order: `stepping`, `faults`, `changing_members`, `requests`, `predicting`,
`setting`, `exporting`.
"""
