"""The view model: what a view receives of a run, in either edition.

    tiny -> tiny_stepper --+                  +--> the terminal's painters
                                    +--> view_model ---+--> SVG images
    etcd -> ... -> stepping/stage --+                  +--> JSON, for the browser

It imports only `util` and `errors`, so it can be read and changed without either engine.
Start with `model/beat.py`.

    model/     the data: beats, frames, boards and sentences
    labels/    shortens keys and values to fit a picture
    code/      records which lines ran in a step
    facts/     derives facts from frames, such as how many votes a candidate has
    focus/     chooses what a picture shows beside its caption
    store/     draws a store, and what its clients believe
    requests/  draws each client's requests along time
    memory/    draws a member's memory and disk
    layout/    arranges things in the same way for all painters

Modules, in reading order: `wording` (the captions), `common_reasons` (Why), `clause_sentences` (the
conditions of Raft's rules), `run` (moving through beats), `pictures` (their names), `inside` (the
parts of a member), `target` (what a user can select), `transcript_format`, `json_form`.
"""
