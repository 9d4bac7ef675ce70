"""The book is built without a network, like the lessons."""

from tests.lessons.conftest import network_off

__all__ = ["network_off"]
