"""Runs a runbook in a terminal, as somebody who follows it: `terminal.py`, with its settings in DRILL_SETTINGS.

Standard output has what the terminal shows, and between two zero bytes each what trace.sh and programs.py write there. Standard error
has lines of JSON: `adapted`, a difference of a service; `needed`, a program; `asks`, the number of an answer that the drill does not have;
`ended`, the exit code.
"""

import fcntl
import glob
import json
import os
import pty
import re
import select
import signal
import struct
import termios
import threading
import time

import engine
import programs

SETTINGS = json.loads(os.environ.pop("DRILL_SETTINGS"))
# System calls on x86-64 and on ARM. bash waits in the second for `read -e` and `read -t`.
READ = ("0", "63")
SELECT = ("270", "72")
QUESTION = re.compile(rb"[?:)\]>] *$")


def report(**fact):
    os.write(2, json.dumps(fact).encode() + b"\n")


def who_asks(terminal, session, is_question):
    """Returns the program that waits for somebody to type. The docker CLI always reads, also if the program in the container does not."""
    for process in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{process}/comm") as file:
                name = file.read().strip()
            if name.startswith("docker") and not is_question:
                continue
            is_bash = os.readlink(f"/proc/{process}/exe").endswith("/bash")
            for thread in os.listdir(f"/proc/{process}/task"):
                with open(f"/proc/{process}/task/{thread}/syscall") as file:
                    call, *arguments = file.read().split()
                if call not in READ and not (is_bash and call in SELECT):
                    continue
                # The second has the number of the highest descriptor, and one more.
                descriptor = int(arguments[0], 16) - (call in SELECT)
                # A container has terminals of the same names.
                opened = f"/proc/{process}/fd/{descriptor}"
                is_own = os.readlink(opened) == "/dev/tty" and os.getsid(int(process)) == session
                if is_own or os.path.samefile(opened, terminal):
                    return name
        except (OSError, IndexError, ValueError):
            # It has ended, or waits for nothing.
            continue
    return None


def become_shell(slave, terminal):
    """Stands for the shell in which somebody types the name of the runbook. When it ends, so does all that still has its terminal."""
    os.login_tty(slave)
    runbook = os.fork()
    if runbook == 0:
        become_runbook(terminal)
    code = os.waitstatus_to_exitcode(os.waitpid(runbook, 0)[1])
    # `exec > >(tee log)` has the last lines only a moment later.
    time.sleep(1 if ">(" in programs.read(SETTINGS["path"]) else 0)
    os._exit(code if code >= 0 else 128 - code)


def become_runbook(terminal):
    os.environ["DRILL_TRACE"] = terminal
    # Python ignores these, and its children would, too: the first part of a pipe would not end with the second.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    program, *options = SETTINGS["argv"]
    # As the shell of somebody who types them.
    typed = [path for word in SETTINGS["arguments"] for path in sorted(glob.glob(word)) or [word]]
    try:
        os.execvp(program, [program, *options, *typed])
    except OSError:
        name = os.path.basename(program)
        reason = "its lines end as those of Windows do" if name.endswith("\r") else f"{name}: not found"
        os.write(2, f"{SETTINGS['path']}: line 1: {reason}\n".encode())
        os._exit(127)


def show_and_answer(master, terminal, session, has_ended):
    """Passes on what the terminal shows, until the runbook has ended and nothing more comes."""
    answers = list(SETTINGS["answers"])
    last, since, lacks_enter = b"", time.monotonic(), False
    while True:
        is_over = has_ended.is_set()
        if select.select([master], [], [], 0.1 if is_over else 0.2)[0]:
            data = os.read(master, 65536)
            os.write(1, data)
            last, since = (last + data).rpartition(b"\0")[2][-80:], time.monotonic()
            lacks_enter = lacks_enter and b"\0" not in data
            # A job in the background may print without end.
            if not is_over or time.monotonic() < has_ended.at + 1:
                continue
        if is_over:
            return
        # A program may be busy after a line that only looks like a question.
        quiet = time.monotonic() - since > (3 if answers else 60)
        program = who_asks(terminal, session, quiet and QUESTION.search(last))
        if program is None:
            continue
        if lacks_enter:
            os.write(master, b"\n")
            lacks_enter = False
        elif answers:
            # After `read -n 1`, nobody presses Enter: it would answer the next question.
            takes_keys = not termios.tcgetattr(master)[3] & termios.ICANON
            lacks_enter = takes_keys and not program.startswith("docker")
            os.write(master, answers.pop(0).encode() + (b"" if lacks_enter else b"\n"))
            last, since = b"", time.monotonic()
        else:
            report(asks=len(SETTINGS["answers"]) + 1)
            os._exit(1)


def main():
    master, slave = pty.openpty()
    terminal = os.ttyname(slave)
    # Wide enough that no program breaks its messages.
    fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("HHHH", 50, 250, 0, 0))
    may_begin, begin = os.pipe()
    child = os.fork()
    if child == 0:
        os.read(may_begin, 1)
        become_shell(slave, terminal)
    if "socket" in SETTINGS:
        adapted = lambda service, difference: report(adapted=difference, service=service)  # noqa: E731
        engine.serve("/run/docker.sock", SETTINGS["socket"], SETTINGS, adapted)
    has_ended = threading.Event()
    showing = threading.Thread(target=show_and_answer, args=(master, terminal, child, has_ended))
    showing.start()
    # Where the kernel refuses, only bash says what it does.
    programs.seize(child)
    os.write(begin, b"x")
    code = programs.watch(child, SETTINGS["path"], lambda record: os.write(slave, record), report)
    has_ended.at = time.monotonic()
    has_ended.set()
    showing.join()
    report(ended=code)
    os._exit(code)


main()
