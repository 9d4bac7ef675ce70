"""In this version, as in etcd, a leader sends first, so that all disks work at once."""

import trio


async def run(self):
    """Handle inputs until cancelled."""
    async with trio.open_nursery() as nursery:
        nursery.start_soon(self.run_timer)
        async for item in self.inputs:
            self.step(item)
            if self.raft.role == "leader":
                self.send_messages()
            await self.save_records()
            self.send_messages()
            self.apply_committed()
            self.take_snapshot()
            self.stepped.set()
            self.stepped = trio.Event()
