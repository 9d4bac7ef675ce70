"""What a class must know to resume from the records of earlier releases."""

from learnetcd_lectures.class_record import ClassRecord
from learnetcd_lectures.room import Room


def number_stored_votes(record: ClassRecord, room: Room) -> None:
    """A record of 0.18.0 lacks the numbers of its questions, so take them from its room."""
    numbers = record.question_numbers
    for line in sorted(filter(str.isdecimal, record.votes), key=int):
        vote = record.votes[line]
        for number, question in room.asked.items():
            is_same = (question.text, *question.options) == (vote.question, *vote.options)
            if is_same and number not in numbers.values():
                numbers.setdefault(line, number)
