"""Labels: the user's keys and values, in the space that a picture has for them.

Modules, in reading order: `label`, `fitting`, `wrapping`, `requests`, `entries`, `responses`,
`reported`.
"""

from learnetcd.stepping.labels.fitting import fit_label, label_forms, width_in_cells
from learnetcd.stepping.labels.label import (
    Label,
    abbreviation,
    join_labels,
    key_label,
    lease_label,
    option,
    pair_label,
    value_label,
)
from learnetcd.stepping.labels.wrapping import wrap_label

__all__ = [
    "Label",
    "abbreviation",
    "fit_label",
    "join_labels",
    "key_label",
    "label_forms",
    "lease_label",
    "option",
    "pair_label",
    "value_label",
    "width_in_cells",
    "wrap_label",
]
