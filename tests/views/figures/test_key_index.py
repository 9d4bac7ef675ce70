"""The pictures of chapter 23 agree with the store, whatever the reader writes."""

import re
from random import Random

import pytest

from learnetcd.errors import UserError
from learnetcd.views.figures.key_index import draw_key_index
from learnetcd_lessons.chapters.pages_and_the_key_index import checks, sample


def test_a_read_loads_the_record_that_the_store_returns():
    random = Random(1)
    for keys in random.sample(list(checks.histories()), 40):
        key = random.choice("xxyz")
        revision = random.randint(1, keys.revision)
        figure = draw_key_index(checks.records_of(keys), key, revision)
        pair = keys.get(key.encode(), revision)
        assert ("2. load" in figure.svg) == (pair is not None)
        if pair is not None:
            assert f"finds {pair.mod_revision} in the index" in figure.text
        row = "".join(re.findall("(?m)^x: .*", figure.text)).replace(" end", "")
        lives = [str(life) for life in checks.generations_of(keys, "x") if life]
        assert re.findall(r"\[.*?\]", row) == lives


def test_a_read_that_etcd_would_reject_is_not_drawn():
    db = sample.SampleDatabase()
    with pytest.raises(UserError, match="found 0"):
        db.draw_read("x")
    for key in "xyx":
        db.put(key)
    db.compact()
    assert "finds 3" in db.draw_read("y").text
    for revision in 3, 5, "4":
        with pytest.raises(UserError, match="Choose 4 to 4"):
            db.draw_read("x", revision)
