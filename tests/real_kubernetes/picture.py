"""The manual's picture of a stepped `kubectl create`, from the real programs.

PYTHONPATH=tests/tui python -m tests.real_kubernetes.picture
"""

import asyncio
from contextlib import closing

from animation import AnimationFrame, animate

from learnetcd.stepping.session.real.kubernetes import KubernetesSession
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app.application import Application
from tests.real_kubernetes.programs import Kubectl
from tests.stepping.session.live import WALL_MS
from tests.support.paths import ROOT
from tests.support.waiting import TIMEOUT_S, wait_until

CREATE = ("create", "configmap", "hello")
WAITING = f"$ kubectl {' '.join(CREATE)}   (waiting)"
CREATED = "configmap/hello created"
SCENES = [
    AnimationFrame("", WAITING, seconds=3),
    *[AnimationFrame("→", WAITING, seconds=3)] * 3,
    AnimationFrame("→", f"$ kubectl {' '.join(CREATE)}   {CREATED}", seconds=6),
]


def is_at_the_leader(session: KubernetesSession) -> bool:
    frame = Stage(session).view().beat.after
    return any(
        member.id == frame.clients[-1].member and member.role == "leader"
        for member in frame.members
    )


def picture(session: KubernetesSession) -> str:
    """kube-apiserver uses the members in turn. Try until the leader gets the write."""
    kubectl, prefixes = Kubectl(session.plane.kubectl), session.stop_at
    while True:
        with kubectl.started(*CREATE) as create:
            wait_until(lambda: session.countdown)
            if is_at_the_leader(session):
                application = Application(Controller(session), animates=False)
                svg = asyncio.run(animate(application, SCENES, still_frame=2))
                assert create.communicate(timeout=TIMEOUT_S)[0].strip() == CREATED
                return svg
            session.stop_at = ()
            create.wait(TIMEOUT_S)
        kubectl("delete", *CREATE[1:])
        session.stop_at = prefixes


if __name__ == "__main__":
    with closing(KubernetesSession(wall_ms=WALL_MS)) as started:
        started.make_ready()
        (ROOT / "docs" / "kubernetes.svg").write_text(picture(started), encoding="utf-8")
