# gets: only s1 is running
def works(host, hosts):
    expected = set(host.members), host.token
    same = [other for other in hosts if (set(other.members), other.token) == expected]
    return len(same) > len(hosts) // 2
