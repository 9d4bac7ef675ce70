"""How a form is read, and what is said of one that can't be."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.api_v2.form import Form, parse_form
from learnetcd.etcd.api_v2.http import MAX_FORM_BYTES, HttpRequest
from learnetcd.etcd.store_v2.errors import EtcdError
from tests.etcd.api_v2.in_memory_server import FORM

FORM_HEADERS = {"content-type": FORM}


def read(query: str = "", body: bytes = b"", method: str = "PUT", **headers: str) -> Form:
    normalized = {name.replace("_", "-"): value for name, value in headers.items()}
    return parse_form(
        HttpRequest(method, "/v2/keys/x", query, {**FORM_HEADERS, **normalized}, body)
    )


def error_cause(**options: object) -> str:
    with pytest.raises(EtcdError) as caught:
        read(**options)
    assert (caught.value.code, caught.value.index) == (210, 0)
    return caught.value.cause


def test_body_takes_precedence_over_the_query():
    form = read("value=query&ttl=1", b"value=body&dir=true")
    assert form == {"value": "body", "dir": "true", "ttl": "1"}


def test_first_value_of_a_repeated_field_wins():
    assert read("value=1&value=2") == {"value": "1"}


def test_a_name_need_not_have_a_value():
    assert read(body=b"value=a=b&&=x&dir") == {"value": "a=b", "": "x", "dir": ""}


def test_plus_signs_and_percent_escapes_are_decoded():
    assert read("a+b=%2B+%c3%A9") == {"a b": "+ é"}


@given(st.binary(max_size=30))
def test_a_value_is_any_bytes(value: bytes):
    escaped = b"".join(b"%%%02x" % byte for byte in value)
    for body in (b"value=" + escaped, b"value=" + value):
        if set(body) & set(b"&;+%") and body != b"value=" + escaped:
            continue  # these are written with a percent sign
        assert read(body=body)["value"].encode("utf-8", "surrogateescape") == value


@pytest.mark.parametrize("method", ["GET", "HEAD", "DELETE"])
def test_form_body_is_ignored_for_get_head_and_delete(method: str):
    assert read("ttl=1", b"value=%zz", method) == {"ttl": "1"}


@pytest.mark.parametrize("header", ["", "application/json", "multipart/form-data; boundary=B", "a"])
def test_body_of_another_content_type_is_ignored(header: str):
    assert read(body=b"value=%zz;", content_type=header) == {}


@pytest.mark.parametrize(
    "header",
    [
        "Application/X-WWW-Form-URLencoded",
        f"{FORM}; charset=utf-8",
        f'{FORM} ;a = "b \\" c;" ; d*=e;',
        f"{FORM};",
    ],
)
def test_form_content_type_variants_are_accepted(header: str):
    assert read(body=b"value=1", content_type=header) == {"value": "1"}


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("x=%zz", 'invalid URL escape "%zz"'),
        ("x=%", 'invalid URL escape "%"'),
        ("x=%a&y", 'invalid URL escape "%a"'),
        ("%=x", 'invalid URL escape "%"'),
        ('a=%"\n', r'invalid URL escape "%\"\n"'),
        ("a=%q\xff", r'invalid URL escape "%q\xff"'),
        ("a=%\xc3\xa9", 'invalid URL escape "%é"'),
        ("a=%zz;", "invalid semicolon separator in query"),
    ],
)
def test_malformed_form_is_rejected_with_the_message_of_go(text: str, cause: str):
    assert error_cause(body=text.encode("iso-8859-1")) == cause
    assert error_cause(query=text) == cause


def test_body_is_parsed_before_the_query():
    assert error_cause(query="%1", body=b"%2") == 'invalid URL escape "%2"'


@pytest.mark.parametrize(
    ("header", "cause"),
    [
        (";;;", "mime: no media type"),
        ("/", "mime: no media type"),
        ("a,", "mime: expected slash after first token"),
        ("a/", "mime: expected token after slash"),
        ("a/b/c", "mime: unexpected content after media subtype"),
        (f'{FORM}; charset="x', "mime: invalid media parameter"),
        (f"{FORM}; charset", "mime: invalid media parameter"),
        ("a/b;;;", "mime: invalid media parameter"),
    ],
)
def test_malformed_content_type_is_rejected(header: str, cause: str):
    assert error_cause(content_type=header) == cause


def test_form_with_more_than_1000_pairs_is_rejected():
    assert error_cause(body=b"a&" * 1000) == "more than 1000 pairs"


def test_form_above_the_size_limit_is_rejected():
    assert len(read(body=b"v=" + b"x" * (MAX_FORM_BYTES - 2))["v"]) == MAX_FORM_BYTES - 2
    assert error_cause(body=b"v=" + b"x" * (MAX_FORM_BYTES - 1)) == "http: POST too large"
