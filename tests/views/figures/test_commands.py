"""Command lines, what they did to the store, and their entries."""

from learnetcd.views.figures.commands import commands
from tests.views.figures.drawings import svg_texts

TYPED = """
set /msg hello
mk /msg hi
etcdctl get /msg
set --swap-with-value hello /msg <b>
mk --in-order /queue s1
set --ttl 5 /gone 1

wait 6 s
rm --recursive /queue
"""

TEXT = """\
$ set /msg hello
    store  index 1; /msg = hello [1]
    log    1 msg=hello
$ mk /msg hi
    store  index 1: 105 Key already exists
    log    2 msg=hi (prev_exist False)
$ etcdctl get /msg
    store  index 1: hello
    log    no entry
$ set --swap-with-value hello /msg <b>
    store  index 2; /msg = <b> [1→2]
    log    3 msg=<b> (prev_value hello)
$ mk --in-order /queue s1
    store  index 3; /queue/ [3]; /queue/0…3 = s1 [3]
    log    4 queue/+=s1
$ set --ttl 5 /gone 1
    store  index 4; /gone = 1 [4], TTL 5 s
    log    5 gone=1 until 5.014s
$ wait 6 s
    store  index 5; /gone is deleted
    log    6 to 15 expire by 5.017s
$ rm --recursive /queue
    store  index 6; /queue is deleted; /queue/0…3 is deleted
    log    16 -queue (recursive True)
"""


def test_each_command_is_shown_with_the_store_and_its_log_entry():
    figure = commands(TYPED)
    assert figure.text == TEXT
    texts = svg_texts(figure.svg)
    assert {"etcdctl", "the store", "the log", "/msg = <b> [1→2]", "no entry"} <= set(texts)
