"""Labels: the user's keys and values, in the space that a picture has for them.

A `Label` is a string that is built from the fields of a request or an entry, and knows its parts.
Pictures hold whole labels. A renderer shortens them with `fit_label`, which marks each cut, keeps
what tells a label from its neighbors, and never divides a grapheme. The browser receives the
shorter forms of each long label, and takes the first that fits. A session's public views hold plain
strings, and rebuild a `Label` on request.

Modules, in reading order: `label`, `fitting`, `wrapping`, `entries`.
"""

from learnetcd.view_model.labels.fitting import fit_label, width_in_cells
from learnetcd.view_model.labels.label import (
    Label,
    abbreviation,
    join_labels,
    key_label,
    lease_label,
    option,
    pair_label,
    value_label,
)
from learnetcd.view_model.labels.wrapping import wrap_label

__all__ = [
    "Label",
    "abbreviation",
    "fit_label",
    "join_labels",
    "key_label",
    "lease_label",
    "option",
    "pair_label",
    "value_label",
    "width_in_cells",
    "wrap_label",
]
