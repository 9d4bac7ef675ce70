# gets: a number was expected
def quorum(size):
    return size / 2 + 1
