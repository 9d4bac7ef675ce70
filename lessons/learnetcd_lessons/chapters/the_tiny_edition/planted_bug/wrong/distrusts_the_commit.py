# gets: `advance_commit` was safe
del FastRaft.advance_commit
