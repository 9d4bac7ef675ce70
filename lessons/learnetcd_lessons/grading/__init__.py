"""Grading: from the files in a learner's folder to saved results.

Modules, in reading order: `state_table`, `command_summary`, `answer_sheet`, `explanations`,
`grader`, `sheet_grader`, `run_grader`, `run_feedback`, `exercise_goal`, `grader_process`,
`failed_calls`, `debugging`, `folder`, `progress`, `folder_merge`, `member_file`, `edited_raft`,
`methods`, `own_module`, `copies`, `my_etcd`, `own_scenes`, `recorded_kubectl`, `stepped_use`,
`finish`, `late_files`, `fixes`, `folds`, `line_numbers`, `spreadsheet`.
"""
