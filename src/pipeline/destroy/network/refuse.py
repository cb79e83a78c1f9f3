"""Lets a container refuse new connections, or accept them again: `refuse.py on|off <pid>`. See refuse.ts."""

import os
import subprocess
import sys
from contextlib import suppress
from glob import glob

is_on, pid = sys.argv[1] == "on", sys.argv[2]
LISTENING_TCP, LISTENING_UNIX = "0A", "00010000"


def own_sockets():
    """Returns the inodes of the container's sockets. It may share its network with others."""
    inodes = set()
    for process in glob("/proc/[0-9]*"):
        with suppress(OSError):
            if os.readlink(f"{process}/ns/mnt") == os.readlink(f"/proc/{pid}/ns/mnt"):
                for descriptor in glob(f"{process}/fd/*"):
                    with suppress(OSError):
                        inodes.add(os.readlink(descriptor).removeprefix("socket:[").removesuffix("]"))
    return inodes


def rows(name):
    with suppress(FileNotFoundError), open(f"/proc/{pid}/net/{name}") as table:
        return [line.split() for line in table][1:]
    return []


def reject(program, port):
    rule = f"-w {'-I' if is_on else '-D'} INPUT -p tcp --syn --dport {port} -j REJECT --reject-with tcp-reset".split()
    # Kernels without nftables need the legacy programs.
    return any(subprocess.call(["nsenter", "-t", pid, "-n", one, *rule]) == 0 for one in (program, f"{program}-legacy"))


inodes = own_sockets()
paths = [row[7] for row in rows("unix") if len(row) > 7 and row[3] == LISTENING_UNIX and row[6] in inodes and row[7].startswith("/")]
ports = {int(row[1].split(":")[1], 16) for row in rows("tcp") + rows("tcp6") if row[3] == LISTENING_TCP and row[9] in inodes}
for port in ports:
    if not reject("iptables", port):
        sys.exit(f"iptables could not change the rule for port {port}")
    # The kernel may lack IPv6.
    reject("ip6tables", port)
os.chroot(f"/proc/{pid}/root")
for path in paths:
    os.rename(*[path, f"{path}.refused"][:: 1 if is_on else -1])
print(len(ports) + len(paths))
