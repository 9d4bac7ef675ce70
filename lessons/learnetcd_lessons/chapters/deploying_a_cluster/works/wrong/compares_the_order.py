# gets: s3 lists the members in a different order
def works(host, hosts):
    same = [other for other in hosts if (other.members, other.token) == (host.members, host.token)]
    return len(same) > len(host.members) // 2
