# Cuts the power of a node's data disk. Runs in the PID namespace of the node.
# Arguments: the mount point of the disk, and its ID.
# Flushes the disk, prints "ready" and waits for a line. Then stops every process of the node, shuts the file system down without another
# flush, and prints "cut". Prints "foreign" and does nothing if the directory is not on that disk, and exits if the input ends early.
import ctypes
import fcntl
import os
import signal
import struct
import sys

LOOP_MAJOR = 7
# See ioctl_xfs_goingdown(2), which ext4 shares.
EXT4_IOC_SHUTDOWN = 0x8004587D
NOLOGFLUSH = struct.pack("I", 2)

path, expected = sys.argv[1], int.from_bytes(bytes.fromhex(sys.argv[2]), "little")

# On any other file system, the shutdown would take down a disk of the machine. So the guard examines the descriptor that gets the call.
disk = os.open(path, os.O_RDONLY | os.O_DIRECTORY) if os.path.isdir(path) else None
if disk is None or os.major(os.fstat(disk).st_dev) != LOOP_MAJOR or os.fstatvfs(disk).f_fsid != expected:
    print("foreign")
    sys.exit()

if ctypes.CDLL(None, use_errno=True).syncfs(disk) != 0:
    sys.exit(f"syncfs: {os.strerror(ctypes.get_errno())}")
print("ready", flush=True)
if not sys.stdin.readline():
    sys.exit()

# No process may see the I/O errors that follow, and react to them.
os.kill(-1, signal.SIGSTOP)
try:
    fcntl.ioctl(disk, EXT4_IOC_SHUTDOWN, NOLOGFLUSH)
except OSError:
    os.kill(-1, signal.SIGCONT)
    raise
print("cut")
