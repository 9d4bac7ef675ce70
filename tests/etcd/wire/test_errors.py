"""The errors of the v3 API."""

import pytest

from learnetcd.etcd.wire.rpcpb import errors


def test_no_two_errors_have_the_same_text():
    """Clients tell them apart by it."""
    texts = [value.message for value in vars(errors).values() if isinstance(value, errors.Status)]
    assert len(set(texts)) == len(texts) > 45


def test_error_has_the_message_and_code_that_clients_see():
    with pytest.raises(errors.RpcError, match=r"^etcdserver: key is not provided$") as raised:
        raise errors.RpcError(errors.KEY_NOT_PROVIDED)
    assert raised.value.status.code is errors.Code.INVALID_ARGUMENT
