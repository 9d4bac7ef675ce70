# gets: s3 has a different token
def works(host, hosts):
    same = [other for other in hosts if set(other.members) == set(host.members)]
    return len(same) > len(host.members) // 2
