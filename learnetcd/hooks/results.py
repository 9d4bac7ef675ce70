"""Results that are text for people, and that a notebook displays as such."""

from dataclasses import dataclass


class Output(str):
    """What a command has printed. A notebook displays it without quotes."""

    __slots__ = ()

    def __repr__(self) -> str:
        return str(self)


@dataclass(frozen=True, slots=True)
class WhyResult:
    """An answer to *why*, or *why not*."""

    title: str
    lines: tuple[tuple[str, str, str], ...]
    """(sign, sentence, citation), where + marks a condition that is met and - one that isn't."""

    def __str__(self) -> str:
        """The answer, then a line for each reason."""
        lines = [self.title]
        for sign, sentence, citation in self.lines:
            if sign == "~":  # the other views strike it through
                sentence = f"it is not true that {sentence}"
            elif citation:
                sentence += f" [{citation}]"
            lines.append(f"{sign} {sentence}")
        return "\n".join(lines)

    __repr__ = __str__
