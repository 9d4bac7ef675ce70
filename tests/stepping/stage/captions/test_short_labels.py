"""A label that has been shortened still says what it is about."""

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage.captions.phrases import describe_entry
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.message_labels import Gist


def test_a_caption_names_a_deployment_and_a_pod_with_their_kinds():
    session = Session.open()
    session.act("elect S1")
    nouns = []
    for created in ("deployment web replicas=1 image=nginx", "pod a"):
        session.act(f"kubectl S1 create {created}")
        world = session.history.timeline.world
        log = world.member(1).raft.log
        nouns.append(describe_entry(log.entry(log.last_index), world))
    assert nouns == ["the new Deployment web ×1", "the new Pod a"]


def test_a_range_of_entries_is_shortened_to_their_count():
    label = Label(Gist("entries", 3).naming("4–6"))
    assert (label, label.abbreviated) == ("entries 4–6", "3 entries")
