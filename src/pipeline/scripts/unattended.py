"""Runs a backup script as cron does, without a terminal or input. Its settings are in DRILL_SETTINGS.

Standard output has all that the script prints. Standard error has only the errors of this program.
"""

import glob
import json
import os
import subprocess

import engine

settings = json.loads(os.environ.pop("DRILL_SETTINGS"))
engine.serve("/run/docker.sock", settings["socket"], settings, lambda _service, _difference: None)
arguments = [path for word in settings["arguments"] for path in sorted(glob.glob(word)) or [word]]
# env reports a missing interpreter as a shell would.
code = subprocess.call(["env", *settings["argv"], *arguments], stdin=subprocess.DEVNULL, stderr=subprocess.STDOUT)
os._exit(code if code >= 0 else 128 - code)
