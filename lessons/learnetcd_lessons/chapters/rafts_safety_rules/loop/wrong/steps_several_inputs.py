# gets: committed, but not applied
async def run(self) -> None:
    async with trio.open_nursery() as nursery:
        nursery.start_soon(self.run_timer)
        async for item in self.inputs:
            self.step(item)
            while self.inputs.statistics().tasks_waiting_send:
                self.step(self.inputs.receive_nowait())
            await self.save_records()
            self.send_messages()
            self.apply_committed()
            self.take_snapshot()
            self.stepped.set()
            self.stepped = trio.Event()
