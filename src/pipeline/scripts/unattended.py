"""Runs a backup script as cron does, without a terminal or input. Its settings are in DRILL_SETTINGS.

Standard output has all that the script prints. Standard error has only the errors of this program.
"""

import glob
import json
import os
import subprocess
from pathlib import Path

import engine

settings = json.loads(os.environ.pop("DRILL_SETTINGS"))
engine.serve("/run/docker.sock", settings["socket"], settings, lambda _service, _difference: None)
arguments = [path for word in settings["arguments"] for path in sorted(glob.glob(word)) or [word]]
# A drill of a job uses no manifest, and the manual adds that command to jobs.
stub = Path("/usr/local/bin/swarm-drill")
stub.write_text("""#!/bin/sh
[ "$1" = manifest ] || { echo "swarm-drill: only its manifest command may be part of a drilled job" >&2; exit 127; }
""")
stub.chmod(0o755)
# The lab's own variables, such as PATH, stay.
variables = {**settings["variables"], **os.environ}
# env reports a missing interpreter as a shell would.
code = subprocess.call(["env", *settings["argv"], *arguments], env=variables, stdin=subprocess.DEVNULL, stderr=subprocess.STDOUT)
os._exit(code if code >= 0 else 128 - code)
