"""YAML as etcd and kubectl read it. `tests/real_kubernetes/` checks `VALUES` with kubectl."""

import pytest
import yaml

from learnetcd.util.yaml_files import YamlError, documents

VALUES = {
    "Pod\t# mine": "Pod",
    "\ta\tb \t": "a\tb",
    "|\t# note\n  a\n  \tb\n": "a\n\tb\n",
    '{\n\t"a":\t[1,\t"2"]\n}': {"a": [1, "2"]},
    "[2026-13-29, 2026-12-29, =, _1, 1e999]": ["2026-13-29", "2026-12-29", "=", "_1", "1e999"],
    "12:30": "12:30",
    "[y, N, off, yEs, ~, 'y']": [True, False, False, "yEs", None, "y"],
    "[8e9, 010, 0o10, 08, 0x1F, -0b11, 1_000, .5, 2.0]": [8 * 10**9, 8, 8, 8, 31, -3, 1000, 0.5, 2],
    "[!!str 1, !!int '1', !mine 1, !!binary YQ==]": ["1", 1, "1", "a"],
    "{1: a, b: 1, b: 2, on: c}": {"1": "a", "b": 2, "true": "c"},
    "[&a 1, &a 2, *a]": [1, 2, 2],
    "{a: 0, <<: [{a: 1, b: 1}, {a: 2}], b: 3}": {"a": 1, "b": 3},
}


@pytest.mark.parametrize("text", VALUES)
def test_a_value_has_the_type_that_kubectl_gives_it(text):
    (document,) = documents(f"value: {text}")
    assert repr(document["value"]) == repr(VALUES[text])


def test_a_tab_at_any_position_is_read_as_libyaml_reads_it():
    """The scanner of go-yaml is a port of libyaml's."""
    text = '---\na: b c # d\ne:\n  - f: "g"\n\n  - h\n    i\nj: |-\n  k\nl: [m, {o: !!str p}]\n'
    for position in range(4, len(text) + 1):
        edited = f"{text[:position]}\t{text[position:]}"
        try:
            expected = yaml.load(edited, yaml.CBaseLoader)
        except yaml.YAMLError:
            continue
        assert list(documents(edited)) == [expected], edited


DOUBLING = "- &a [x]\n" + "- &a [*a, *a]\n" * 60


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("a:\n\tb: 1", "line 2: found character"),
        ("a: b\n\tc: 1", "line 2: found character"),
        ("a:\n-\tb", "line 2: found character"),
        ("a: 1\nb: \0", "line 2: control"),
        ('a: 1\nb: "\\UFFFFFFFF"', "line 2"),
        ("a: &a [*a]", "unknown anchor"),
        ("a: {{ b }}", "a key must not"),
        ("<<: 1", "expected a map"),
        ("  a: 1\nb: 2", "line 2"),
        ("[" * 199, "levels"),
        pytest.param(DOUBLING, "aliases repeat", id="doubling"),
        pytest.param("#" * 50_001, "characters", id="long"),
    ],
)
def test_an_invalid_text_is_explained(text, message):
    with pytest.raises(YamlError, match=message):
        list(documents(text))
