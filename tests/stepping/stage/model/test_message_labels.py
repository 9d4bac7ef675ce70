"""The one table of what messages are called."""

from typing import get_args

from learnetcd.stepping.stage.frames.messages import MESSAGE_TOPICS
from learnetcd.view_model.labels import pair_label
from learnetcd.view_model.model.message_labels import FORMS, Gist
from learnetcd.view_model.model.occurrences import MessageKind, Purpose


def test_each_kind_and_purpose_of_a_message_between_members_has_a_label():
    topics = {*get_args(MessageKind), *get_args(Purpose), *MESSAGE_TOPICS.values()}
    assert topics - FORMS.keys() == {"", "request", "response"}


def test_no_form_leaves_a_blank_unfilled():
    for topic in FORMS:
        gist = Gist(topic, 3, "x=1")
        assert "{" not in gist.on_arrow + gist.on_ring + gist.spelled_out + gist.naming("x=1")


def test_a_users_text_keeps_its_braces_and_its_parts():
    label = Gist("forward", text=pair_label("{n}", "{text}")).on_arrow
    assert (label, label.pairs) == ("forward {n}={text}", [("{n}", "{text}")])
