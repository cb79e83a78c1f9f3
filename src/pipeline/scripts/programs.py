"""Watches which programs a runbook starts, and how they end: `watch(<process>, <path of the runbook>, <write>, <report>)`.

bash tells that itself (trace.sh). Any other shell, Python and make have no way to, so the kernel is asked. It stops a process only when
that begins a program or gets a signal.
"""

import ctypes
import glob
import os
import re
import signal
import time

CONT, GETEVENTMSG, SEIZE, LISTEN = 7, 0x4201, 0x4206, 0x4208
FORK, VFORK, EXEC, STOP = 1, 2, 4, 128
ALL_CHILDREN = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)
LIBC.ptrace.argtypes = (ctypes.c_long, ctypes.c_long, ctypes.c_void_p, ctypes.c_void_p)

SHELLS = ("sh", "dash", "ash", "ksh", "zsh")
INTERPRETERS = ("bash", "perl", "python3", *SHELLS)
ASKS = re.compile(r"(?:^|[\s;(])(?:if|elif|while|until|!)\s|\|\||&&")
BETWEEN = re.compile(r"""[\s"',;()\[\]]+""")
OF_THE_MACHINE = ("/bin/", "/sbin/", "/usr/bin/", "/usr/sbin/", "/usr/lib/", "/usr/share/")
# Every machine has their programs.
BASIC = ("bash", "coreutils", "dash", "debianutils", "diffutils", "findutils", "grep", "gzip", "hostname", "sed", "tar", "util-linux")


def seize(process):
    """Returns whether the kernel allows it. All that the process starts is watched, too."""
    return LIBC.ptrace(SEIZE, process, None, 1 << FORK | 1 << VFORK | 1 << EXEC) == 0


def read(path):
    try:
        with open(path, errors="replace") as file:
            return file.read()
    except OSError:
        return ""


def find_line(lines, argv, after):
    """Returns the line that has the program and most of its arguments, of several the next after that one; 0 if none has it."""
    program = re.compile(rf"(?<![\w.-]){re.escape(os.path.basename(argv[0]))}(?![\w.-])")
    # An argument in quotes has several.
    words = set(BETWEEN.split(" ".join(argv[1:]))) - {""}
    scores = [
        (len(words.intersection(BETWEEN.split(line))), number >= after, -number)
        for number, line in enumerate(lines, 1)
        if program.search(line) and not line.lstrip().startswith("#")
    ]
    return -max(scores)[2] if scores else 0


def is_asked(lines, number):
    """Whether a condition or `||` takes the exit code of that line, or of the function that it is in."""
    last = number
    while lines[last - 1].rstrip().endswith(("\\", "|")) and last < len(lines):
        last += 1
    if ASKS.search("\n".join(lines[number - 1 : last])) or "$?" in "".join(lines[last - 1 : last + 1]):
        return True
    above = [found for line in lines[:number] if (found := re.match(r"\s*([\w-]+)\s*\(\)|\}", line))]
    name = above[-1][1] if above else None
    return name is not None and any(ASKS.search(line) and re.search(rf"\b{name}\b", line) for line in lines)


class Watcher:
    def __init__(self, runbook, write, report):
        self.runbook, self.write, self.report = runbook, write, report
        # By process: the program that it runs, and the script of that program.
        self.runs = {}
        self.commands = {}
        self.line = 0
        lists = (path for name in BASIC for path in glob.glob(f"/var/lib/dpkg/info/{name}.list"))
        self.known = {os.path.basename(line) for path in lists for line in read(path).split()} | {"awk", "clear", "tput", "which"}

    def tell(self, kind, process, code=0):
        script, line, _, text = self.commands[process]
        fields = (kind, time.time(), process, "", line, code, code, 0, script, text)
        self.write(("\0" + "\t".join(map(str, fields)) + "\0").encode(errors="replace"))

    def began(self, process):
        argv = read(f"/proc/{process}/cmdline").split("\0")[:-1] or [""]
        name = os.path.basename(argv[0])
        parent = re.search(r"^PPid:\s*(\d+)", read(f"/proc/{process}/status"), re.M)
        # A shell may become its last program.
        by, script = self.runs.get(process) or self.runs.get(int(parent[1]) if parent else 0) or ("", "")
        path = next((word for word in argv[1:] if not word.startswith("-")), "")
        is_runbook = self.runbook in argv and script in ("", self.runbook) and by in ("", "env")
        # gunzip is a script, too.
        is_script = name in SHELLS and "-c" not in argv and path != "" and not path.startswith(OF_THE_MACHINE)
        own = self.runbook if is_runbook else os.path.join(f"/proc/{process}/cwd", path) if is_script else ""
        self.runs[process] = (name, own and os.path.realpath(own))
        # Not what Docker or git start by themselves, and no script of the user's.
        is_typed = by in ("", "bash", "sudo", "env", *SHELLS) or script
        # psql is a script for Perl, and borg one for Python.
        typed = os.path.basename(path) if name in INTERPRETERS and path.startswith(OF_THE_MACHINE) else name
        if is_typed and typed not in self.known and os.path.exists(f"/usr/bin/{typed}"):
            self.known.add(typed)
            self.report(needed=typed)
        if not script or is_runbook or by == "bash" or process in self.commands:
            return
        lines = read(script).split("\n")
        # make runs each line with a shell.
        words = argv[2].split() if name in SHELLS and argv[1:2] == ["-c"] and by == "make" else argv
        # The kernel has put the shell of a script in front.
        line = find_line(lines, words, self.line) or find_line(lines, words[1:] or words, self.line)
        self.line = line or self.line
        is_expected = by not in SHELLS or line == 0 or is_asked(lines, line)
        self.commands[process] = (script, line, is_expected, " ".join(" ".join(words).split())[:200])
        self.tell("BEGAN", process)

    def ended(self, process, code):
        self.runs.pop(process, None)
        if process in self.commands:
            self.tell("ENDED" if code == 0 or self.commands[process][2] else "FAILED", process, code)
            del self.commands[process]


def watch(main, runbook, write, report):
    """Returns the exit code of the runbook. Only the thread that has seized it may call this."""
    watcher = Watcher(runbook, write, report)
    while True:
        # Also those whose parents have ended: this is the first process.
        process, status = os.waitpid(-1, ALL_CHILDREN)
        if not os.WIFSTOPPED(status):
            code = os.waitstatus_to_exitcode(status)
            code = code if code >= 0 else 128 - code
            watcher.ended(process, code)
            if process == main:
                return code
            continue
        event, number = status >> 16, os.WSTOPSIG(status)
        if event == EXEC:
            watcher.began(process)
        elif event in (FORK, VFORK):
            child = ctypes.c_ulong()
            LIBC.ptrace(GETEVENTMSG, process, None, ctypes.byref(child))
            watcher.runs.setdefault(child.value, watcher.runs.get(process))
        is_paused = event == STOP and number != signal.SIGTRAP
        LIBC.ptrace(LISTEN if is_paused else CONT, process, None, 0 if event else number)
