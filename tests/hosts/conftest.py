"""Other browsers. `tests/platforms/check` runs these tests, and installs what they need."""

from tests.lab.conftest import browser, page  # noqa: F401  # fixtures
