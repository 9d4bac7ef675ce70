# gets: while it was partitioned
PreVoteRaft.start_election = Raft.start_election
