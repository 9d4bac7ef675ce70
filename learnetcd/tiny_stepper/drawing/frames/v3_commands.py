"""A v3 request as an etcdctl command, so that what Data shows can be typed after `$`."""

from collections.abc import Iterable

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_labels import (
    is_object,
    key_word,
    keys_name,
    lease_name,
    request_label,
    word_of,
)
from learnetcd.view_model.labels import Label, option, value_label


def command_label(request: object, options: Iterable[str] = ()) -> Label:
    """`put x 1`. A transaction takes several lines, and an object is binary, so those get names."""
    match request:
        case api.Put(key, value, lease) if not is_object(key):
            flag = _flag(f"lease={_id(lease)}" if lease else "")
            return Label("put ", key_word(key), " ", value_label(word_of(value)), flag, verb="put")
        case api.Range(keys, revision):
            at = _flag(f"rev={revision}" if revision else "")
            consistency = _flag("consistency=s" if request.serializable else "")
            limit = _flag(f"limit={request.limit}" if request.limit else "")
            flags = Label(at, limit, consistency, *map(_flag, options))
            return Label("get ", keys_name(keys), flags, verb="get")
        case api.Delete(keys):
            return Label("del ", keys_name(keys), verb="delete")
        case api.Grant(ttl):
            return Label(f"lease grant {ttl}", verb="grant")
        case api.Renew(lease):
            return Label(f"lease keep-alive {_id(lease)}", verb="renew")
        case api.TimeLeft(lease):
            return Label(f"lease timetolive {_id(lease)}", verb="get")
        case api.Revoke(lease):
            return Label(f"lease revoke {_id(lease)}", verb="revoke")
    return request_label(request).without_options


def _flag(text: str) -> Label:
    return option(text, " --{}")


def _id(lease: int) -> str:
    return lease_name(lease).removeprefix("lease ")
