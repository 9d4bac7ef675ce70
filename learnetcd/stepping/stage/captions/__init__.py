"""Captions: one sentence for each beat, and the reason behind it.

The caption says what happened in this run. The function that recognizes a cause returns its
sentence, its reason (see `reasons`) and the elements to emphasize together, as a `Caption`.
Where a member is wrong about the cluster, the caption also says what is true
(`learnetcd.stepping.session.ground_truth`). The sentences that the tiny edition has too are in
`learnetcd.view_model.wording`.

Modules, in reading order: `evidence`, `phrases`, `elections`, `repairs`, `replication`,
`internal_writes`, `requests`, `store`, `actions`, `machines`, `clients`, `details`, `arrivals`,
`messages`, `text`, `chains`, `fsyncs`, `single_step`, `written`, `no_op`, `advice`, `endings`,
`unseen_changes`.
"""

from learnetcd.stepping.stage.captions.text import BeatText, beat_text, opening_text, shorten

__all__ = ["BeatText", "beat_text", "opening_text", "shorten"]
