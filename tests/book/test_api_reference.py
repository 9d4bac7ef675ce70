"""The API reference lists the whole public interface, as Python sees it at run time."""

import inspect
import re
from importlib import import_module

import pytest

from learnetcd.old_names.renamed import RENAMED
from learnetcd_book import api_reference


@pytest.fixture(scope="module")
def pages() -> dict[str, str]:
    return api_reference.reference_pages()


def listed_names(page: str, kinds: str) -> set[str]:
    return set(re.findall(rf"^`+\{{py:(?:{kinds})\}} (\w+)", page, re.MULTILINE))


@pytest.mark.parametrize("name", api_reference.PUBLIC)
def test_a_page_lists_what_its_module_exports(pages: dict[str, str], name: str):
    module = import_module(name)
    names = listed_names(pages[f"{name}.md"], "class|function|data")
    assert names
    assert all(hasattr(module, attribute) and not attribute.startswith("_") for attribute in names)
    defined_here = {
        attribute
        for attribute, value in vars(module).items()
        if (inspect.isclass(value) or inspect.isfunction(value))
        and value.__module__ == name
        and not attribute.startswith("_")
    }
    names |= {page.removeprefix(f"{name}.") for page in api_reference.PUBLIC}
    assert names >= set(getattr(module, "__all__", defined_here)) - set(RENAMED.get(name, ()))


@pytest.mark.parametrize(
    ("module", "name"), [("learnetcd.session.session", "Session"), ("learnetcd", "Cluster")]
)
def test_a_class_is_listed_with_the_methods_that_it_inherits(pages, module: str, name: str):
    methods = {
        attribute
        for attribute, method in inspect.getmembers_static(
            getattr(import_module(module), name), inspect.isfunction
        )
        if method.__module__.startswith("learnetcd.") and method.__name__ == attribute  # no alias
    }
    public = {attribute for attribute in methods if not attribute.startswith("_")}
    assert len(public) > 10
    assert public <= listed_names(pages[f"{module}.md"], "method")


def test_a_method_has_its_signature_and_its_docstring(pages: dict[str, str]):
    from learnetcd.client.v3 import Client

    page = pages["learnetcd.client.v3.md"]
    match = re.search(r"\{py:method\} get\((.*)\) -> .*\n:async:\n\n(.*)", page)
    assert match[2] == Client.get.__doc__.splitlines()[0]
    assert re.findall(r"(\w+):", match[1]) == list(inspect.signature(Client.get).parameters)[1:]
    assert ", *, " in match[1]


def test_only_the_constructors_that_programs_call_are_shown(pages):
    def constructors(module):
        return set(re.findall(r"\{py:class\} (\w+)\(", pages[f"{module}.md"]))

    assert constructors("learnetcd") == {"Cluster", "LiveCluster", "TinyCluster"}
    assert constructors("learnetcd.events") == set()
    assert constructors("learnetcd.client.v3") == {"Client", "Credentials", "Files", "Key"}
    assert {"Member", "Message", "Request"} <= listed_names(pages["learnetcd.md"], "class")
