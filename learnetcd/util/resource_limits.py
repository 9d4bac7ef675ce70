"""Error messages for running out of memory, file descriptors or threads.

Python reports each of these differently, often deep inside an exception group. They are not bugs in
the program, so the command line prints a short message instead of a traceback.
"""

import errno

NO_MEMORY = (
    "Out of memory: the machine's memory or this process's limit (`ulimit -v`) is exhausted."
)
NO_FILES = "Out of file descriptors: this process has reached its limit (`ulimit -n`)."
NO_THREADS = "Out of threads: the machine's or this user's limit (`ulimit -u`) has been reached."
MESSAGES_BY_ERRNO = {errno.ENOMEM: NO_MEMORY, errno.EMFILE: NO_FILES, errno.ENFILE: NO_FILES}


def exhaustion_message(error: BaseException) -> str:
    """Return the message for a resource exhaustion error, or an empty string for other errors."""
    match error:
        case BaseExceptionGroup():
            for inner_error in error.exceptions:
                if message := exhaustion_message(inner_error):
                    return message
            return ""
        case MemoryError():
            return NO_MEMORY
        case OSError():
            return MESSAGES_BY_ERRNO.get(error.errno or 0, "")
        case RuntimeError() if "can't start new thread" in str(error):
            return NO_THREADS
        case _:
            return ""
