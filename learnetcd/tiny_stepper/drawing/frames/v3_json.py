"""Read the JSON of a copy's `v3/api.py`, whose classes may have gained fields."""

import json
from typing import Any

from learnetcd.tiny.v3 import api


def decode_known(text: str) -> Any:  # noqa: ANN401 (the text determines the type)
    """Decode into our classes, without the fields that they lack."""

    def build(fields: dict[str, Any]) -> object:
        kind = api.TYPES[fields["type"]]
        return kind(**{name: fields[name] for name in kind.__dataclass_fields__ if name in fields})

    return json.loads(text, object_hook=build)
