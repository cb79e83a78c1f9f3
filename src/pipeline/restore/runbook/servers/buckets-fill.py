"""Moves the files below /vault/new/<bucket> into their buckets, each with its time, by which scripts find the newest."""

import json
import os
import shutil
from contextlib import suppress

from swift.common.internal_client import InternalClient

NEW, CONFIG, ACCOUNT = "/vault/new", "/etc/swift/inside.conf", "drill"

with open(CONFIG, "w") as config:
    config.write("[pipeline:main]\npipeline = proxy-server\n[app:proxy-server]\nuse = egg:swift#proxy\naccount_autocreate = true\n")
inside = InternalClient(CONFIG, "the drill", request_tries=3)


def read_metadata(path, changed_at):
    """rclone records the time of the original file. That ages with the object, or its next sync would write the object again."""
    if "user.object" not in os.listxattr(path):
        return {}
    kept = json.loads(os.getxattr(path, "user.object"))
    shift = round(changed_at - float(kept.pop("x-timestamp")))
    with suppress(KeyError, ValueError):
        seconds, dot, fraction = kept["x-object-meta-mtime"].partition(".")
        kept["x-object-meta-mtime"] = f"{int(seconds) + shift}{dot}{fraction}"
    return kept


def move(bucket, path):
    with open(path, "rb") as file:
        found = os.fstat(file.fileno())
        headers = {"Content-Length": str(found.st_size), "X-Timestamp": f"{max(found.st_mtime, 1):.5f}"}
        headers |= read_metadata(path, found.st_mtime)
        inside.upload_object(file, ACCOUNT, bucket, os.path.relpath(path, f"{NEW}/{bucket}"), headers, acceptable_statuses=(2,))
    os.remove(path)


for bucket in os.listdir(NEW):
    inside.create_container(ACCOUNT, bucket)
    for folder, _, names in os.walk(f"{NEW}/{bucket}"):
        # A bucket has neither links nor empty folders.
        for path in (os.path.join(folder, name) for name in names):
            if os.path.isfile(path) and not os.path.islink(path):
                move(bucket, path)
    shutil.rmtree(f"{NEW}/{bucket}")
