"""Captions for the writes that record a cluster's own members and version."""

from learnetcd.etcd.member import cluster, namespace
from learnetcd.etcd.member.request import ClusterRequest
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.stage.captions.phrases import Caption, say
from learnetcd.view_model.model.reason import Reason
from learnetcd.view_model.wording import CaptionSubject

PUBLISH = Reason(
    "request",
    "After each start, a member publishes its name and client URLs through the log. "
    "It serves clients only once it has applied that entry.",
)
VERSION = Reason("request", "The leader records the lowest version that any member runs.")
LISTING = Reason(
    "request",
    "Only the simulator needs this entry. In etcd, the membership change itself carries the URLs.",
)


def internal_write_caption(record: ClientRecord) -> Caption | None:
    """The caption of such a write, or of its outcome; None for any other request."""
    request = record.request
    if not isinstance(request, ClusterRequest):
        return None
    if request.path == cluster.VERSION:
        what = "the cluster version"
        reason = VERSION
    elif request.path.endswith("/attributes"):
        what = "its name and client URLs"
        reason = PUBLISH
    elif request.path.startswith(f"{namespace.CLUSTER}/listings/"):
        what = "a member's peer URLs"
        reason = LISTING
    else:
        return None
    templates = {
        "pending": "{member} proposes an entry that publishes {what}.",
        "done": "{member} applies the entry that publishes {what}.",
    }
    template = templates.get(record.outcome, "{member} gets no confirmation of publishing {what}.")
    return say(template, reason, member=CaptionSubject(record.member), what=what)
