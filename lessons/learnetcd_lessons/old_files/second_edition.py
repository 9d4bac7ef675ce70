"""What completed each chapter in version 0.20.0. Never edit these lists.

A chapter that a learner had finished by then stays finished, whatever it has gained since.
"""

MAIN_PATH = range(1, 13)
_REQUIRED = """
    1.6 1.quiz 2.1 2.quiz 3.1 3.2 3.4 3.6 3.quiz 4.1 4.3 4.quiz 5.1 5.2 5.4 5.7 5.quiz
    6.1 6.2 6.5 6.quiz 7.3 7.5 7.quiz 8.1 8.5 8.6 8.7 8.quiz 9.1 9.2 9.quiz 10.7 10.8 10.quiz
    11.2 11.7 11.quiz 12.6 12.7 12.quiz 13.2 13.4 13.quiz 14.1 14.3 14.4 14.quiz 15.6 15.8 15.quiz
    16.1 16.2 16.quiz 17.quiz 18.3 18.quiz 19.1 19.2 19.3 19.4 19.5 19.quiz 20.1 20.2 20.3 20.quiz
    21.1 21.2 21.quiz 22.1 22.2 22.quiz 23.1 23.2 24.1 24.2
"""
_ADDED_ON = {
    "evening": "10.5 11.5 15.5",
    "operator": "6.4 10.1 10.5 10.6 11.5 11.6 12.1 12.4 12.5 15.3 15.5 15.7",
}
_DROPPED_ON = {"operator": "3.6 5.7 6.5 10.7 10.8 11.7 12.6 12.7 14.1 15.8"}


def required_ids(chapter: int, path: str = "") -> list[str]:
    """Return the exercises and the quiz that a chapter required of a learner on a path."""
    ids = [*_REQUIRED.split(), *_ADDED_ON.get(path, "").split()]
    dropped = _DROPPED_ON.get(path, "").split()
    return [id_ for id_ in ids if id_.startswith(f"{chapter}.") and id_ not in dropped]
