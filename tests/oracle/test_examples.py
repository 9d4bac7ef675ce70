"""The example of real use at a real etcd."""

from tests.examples.test_round_robin import Example
from tests.support.waiting import wait_until


def test_no_client_sees_an_error_while_backends_come_and_go_at_a_real_etcd(folder, start_etcd):
    etcd = start_etcd(folder / "data")
    code, stdout, stderr = Example("--against", etcd.url).wait()
    assert (code, stderr) == (0, "")
    assert " 0 errors seen by the client;" in stdout.splitlines()[-1]

    def registered():
        return etcd.get("/services/round-robin")["node"].get("nodes", [])

    # The key of the killed backend may outlast the run, until etcd expires it.
    wait_until(lambda: registered() == [], lambda: str(registered()))
