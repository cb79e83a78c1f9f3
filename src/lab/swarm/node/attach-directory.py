"""Mounts a directory of a node at /volume in this container, and runs a program: `<pid of the node> <directory> <program>…`.

Docker can't mount a path of one container in another. The node sees neither this container's processes nor its other mounts.
"""

import ctypes
import os
import sys

AT_FDCWD = -100
OPEN_TREE_CLONE = 1
MOVE_MOUNT_F_EMPTY_PATH = 4
libc = ctypes.CDLL(None, use_errno=True)


def checked(result: int) -> int:
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


pid, directory, *argv = sys.argv[1:]
own, node = (os.open(f"/proc/{one}/ns/mnt", os.O_RDONLY) for one in ("self", pid))
os.setns(node, os.CLONE_NEWNS)
tree = checked(libc.open_tree(AT_FDCWD, os.fsencode(directory), OPEN_TREE_CLONE | os.O_CLOEXEC))
os.setns(own, os.CLONE_NEWNS)
os.mkdir("/volume")
checked(libc.move_mount(tree, b"", AT_FDCWD, b"/volume", MOVE_MOUNT_F_EMPTY_PATH))
os.execvp(argv[0], argv)
