"""The selected real member's tasks, and what each is waiting for.

    inputs waiting at S1:
      delivered   heartbeat t2 commit 4 from S2
    S1's tasks:
      _live             its child tasks                 held_cluster.py:197   await servers.run_...
        drive           an event                        member_driver.py:364  await self._stopped...
          keep_syncing  an event                        group_commit.py:61    await self._is_wan...

A *gate* holds a member's input back until the user steps. An input that waits there isn't a task;
it is a function that is called when the gate opens.
"""

from __future__ import annotations

from learnetcd.session.views import TaskView
from learnetcd_tui.canvas import Line, Target, fit, paragraph, visible_lines
from learnetcd_tui.picture import Picture

NO_TASKS = (
    "A simulated member has no tasks: the simulator calls it as a function, with one input at a "
    "time. To see real members' tasks, run learnetcd tui --live."
)


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the gates that have waiting inputs, followed by the task tree."""
    member = picture.selected_member
    if member is None:
        return []
    work = member.work()
    if not work.tasks:
        text = NO_TASKS if member.alive else f"{member.name} is down, so it has no tasks."
        return paragraph(text, width, "dim")
    target = Target("member", member=member.id)
    lines = [Line(f" inputs waiting at {member.name}:", "strong", target)]
    for gate, about in work.gates:
        line = Line(f"   {gate}".ljust(14), "key", target)
        lines.append(line.add(fit(about, width - line.width), "", target))
    if not work.gates:
        lines[0].add(" none", "", target)
    lines.append(Line(f" {member.name}'s tasks:", "strong", target))
    lines += [draw_task(task, width, target) for task in work.tasks]
    return visible_lines(lines, picture.scroll.get("tasks", 0), height)


def draw_task(task: TaskView, width: int, target: Target) -> Line:
    """Draw a task, what it is waiting for and, if there is room, its line of source code."""
    indent = "  " * task.depth
    line = Line().cell(f"   {indent}{task.name}", 30, "", target).add(" ")
    line.cell(task.waits_for, min(30, width - line.width), "candidate", target)
    room = width - line.width - 1
    return line.add(" ").add(fit(f"{task.where}  {task.line}", room), "comment", target)
