"""A function's parameters can be read, whatever its annotations are."""

import pytest

from learnetcd.util.signatures import signature


@pytest.mark.parametrize("annotation", ["int", "NotImported", "'Entry' | None"])
def test_no_annotation_hides_the_parameters(annotation):
    names = {}
    exec(f"def hook(event: {annotation}, *, limit=3): ...", names)
    parameters = signature(names["hook"]).parameters
    assert list(parameters) == ["event", "limit"]
    assert parameters["limit"].default == 3
