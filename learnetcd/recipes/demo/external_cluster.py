"""Running a demo on the user's cluster (`--endpoint`): cleaning up, and handling outages.

    there are keys below /locks already      the demo does not begin
    the cluster has not responded for 5 s    the demo stops without a verdict
    it was down for 2 s, and is back         KEPT is reported; BROKEN is not, because the outage may
                                             be the reason
    the demo is over                         its keys are removed

A recipe can only work while the cluster does, so a verdict after an outage could blame the recipe
unfairly.
"""

from collections.abc import Awaitable, Callable
from contextlib import closing, suppress

import trio

from learnetcd.client import AnyClient, ClientError, KeyNotFoundError, RequestRejectedError
from learnetcd.errors import UserError, unwrap_exception_group
from learnetcd.recipes.demo.access import Access
from learnetcd.recipes.system.history import Verdict

DEMO_DIRECTORIES = ("/services", "/topics", "/config", "/locks", "/queues", "/elections")
CLEANUP_TIMEOUT_S = 5
"""The timeout for deleting a demo's keys."""
CONNECT_TIMEOUT_S = 3
"""A running member responds within this time, even without a leader."""
OUTAGE_LIMIT_S = 5
"""A cluster that does not respond for this long is considered down. An election takes only a second
or two."""
POLL_INTERVAL_S = 0.5


async def run_on_external_cluster(
    url: str, access: Access, run_demo: Callable[[], Awaitable[Verdict]]
) -> Verdict:
    """Run a demo, then delete its keys. Raise `UserError` if no verdict is possible."""
    monitor = Monitor(url, access)
    with closing(access.transport(CONNECT_TIMEOUT_S)) as transport:
        await require_no_demo_keys(access.client([url], transport, CONNECT_TIMEOUT_S))
    with closing(access.transport()) as transport:
        etcd = access.client([url], transport)
        try:
            async with trio.open_nursery() as nursery:
                nursery.start_soon(monitor.run, nursery.cancel_scope)
                verdict = await run_demo()
                nursery.cancel_scope.cancel()
        except* ClientError as errors:
            monitor.last_error = monitor.last_error or str(unwrap_exception_group(errors))
            monitor.is_down = True
        finally:
            with trio.move_on_after(CLEANUP_TIMEOUT_S, shield=True), suppress(ClientError):
                if not monitor.is_down:
                    await delete_demo_keys(etcd)
    if monitor.is_down:
        raise UserError(
            f"The cluster became unreachable: {monitor.last_error}. There is no verdict, and the "
            "demo's keys may not have been removed."
        )
    if monitor.last_error and not verdict.held:
        raise UserError(
            f"The cluster was unreachable for a while: {monitor.last_error}. That may be the only "
            "reason why the guarantee was violated, so run the demo again."
        )
    return verdict


class Monitor:
    """Continuously checks that the cluster is responding."""

    def __init__(self, url: str, access: Access) -> None:
        """Start monitoring a cluster that has just responded."""
        self.last_error = ""
        """Why the cluster failed to respond, if it ever did."""
        self.is_down = False
        """Whether the cluster was down long enough to stop the demo."""
        self._url = url
        self._access = access

    async def run(self, demo_scope: trio.CancelScope) -> None:
        """Send a read every half second; cancel the demo when the cluster is gone."""
        responded_at = trio.current_time()
        with closing(self._access.transport()) as transport:
            etcd = self._access.client([self._url], transport, timeout_s=0)
            while not self.is_down:
                try:
                    await etcd.get("/")
                    responded_at = trio.current_time()
                except RequestRejectedError:
                    responded_at = trio.current_time()  # an error is still a response
                except ClientError as error:
                    self.last_error = str(error)
                self.is_down = trio.current_time() > responded_at + OUTAGE_LIMIT_S
                await trio.sleep(POLL_INTERVAL_S)
        demo_scope.cancel()


async def require_no_demo_keys(etcd: AnyClient) -> None:
    """Fail if the cluster already has keys where the demo would write and later delete."""
    try:
        occupied = [directory for directory in DEMO_DIRECTORIES if await exists(etcd, directory)]
    except RequestRejectedError as rejection:
        raise UserError(f"The cluster rejected the demo's request: {rejection}.") from rejection
    except ClientError as error:
        raise UserError(f"The cluster is not responding: {error}.") from error
    if occupied:
        raise UserError(
            f"The cluster already has keys under {', '.join(occupied)}, which the demo would "
            "overwrite. Use another cluster, or omit --endpoint."
        )


async def exists(etcd: AnyClient, directory: str) -> bool:
    """Whether there is such a directory; it may be empty in the v2 API."""
    try:
        await etcd.get(directory)
    except KeyNotFoundError:
        files, _ = await etcd.files(directory)
        return bool(files)
    return True


async def delete_demo_keys(etcd: AnyClient) -> None:
    """Remove the keys of a demo."""
    for directory in DEMO_DIRECTORIES:
        with suppress(KeyNotFoundError):
            await etcd.delete(directory, recursive=True)
