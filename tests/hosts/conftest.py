"""Other notebook hosts and browsers. Each file has a make target that installs what it needs."""

from tests.lab.conftest import browser, page  # noqa: F401  # fixtures
