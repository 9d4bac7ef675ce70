"""What the simulator lacks."""

from typing import NoReturn


class Unsupported(BaseException):
    """Names what the simulator lacks. It is not an `Exception`, which the code might catch."""


def unsupported(name: str) -> type:
    """Stand in for a function or a class. It can be imported and annotated with, but not called."""

    def reject(*_: object, **__: object) -> NoReturn:
        raise Unsupported(f"`{name}`")

    return type(name, (), {"__new__": reject})
