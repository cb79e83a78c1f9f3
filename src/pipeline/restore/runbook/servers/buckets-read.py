"""Copies the objects below a path of a bucket to /vault/new/<bucket>, each with its upload time: `buckets-read.py <bucket> <path> [keep]`.

With `keep`, each file has the metadata of its object in an extended attribute, for buckets-fill.py.
Prints `has-owners` if an object has the owner of its file as metadata, which the copy lacks.
"""

import json
import os
import shutil
import sys

from swift.common.internal_client import InternalClient

NEW, CONFIG, ACCOUNT = "/vault/new", "/etc/swift/read.conf", "drill"
bucket, prefix = sys.argv[1], f"{sys.argv[2].rstrip('/')}/".lstrip("/")
# As s3cmd and `rclone --metadata` store it.
OWNER_HEADERS = {"x-object-meta-s3cmd-attrs", "x-object-meta-uid"}
has_owners = False

with open(CONFIG, "w") as config:
    # slo joins the parts of a multipart upload.
    config.write("[pipeline:main]\npipeline = slo proxy-server\n[filter:slo]\nuse = egg:swift#slo\n")
    config.write("[app:proxy-server]\nuse = egg:swift#proxy\n")
inside = InternalClient(CONFIG, "the drill", request_tries=3)

shutil.rmtree(f"{NEW}/{bucket}/{prefix}", ignore_errors=True)
os.makedirs(f"{NEW}/{bucket}", exist_ok=True)
for name in (one["name"] for one in inside.iter_objects(ACCOUNT, bucket, prefix=prefix)):
    # Directory markers and keys with `..` can't be files.
    if name.endswith("/") or ".." in name.split("/"):
        continue
    path = f"{NEW}/{bucket}/{name}"
    os.makedirs(os.path.dirname(path), exist_ok=True)
    _, headers, body = inside.get_object(ACCOUNT, bucket, name)
    with open(path, "wb") as file:
        file.writelines(body)
    os.utime(path, (float(headers["X-Timestamp"]),) * 2)
    if sys.argv[3:] == ["keep"]:
        kept = {name.lower(): value for name, value in headers.items() if name.lower().startswith(("x-object-meta-", "x-timestamp"))}
        os.setxattr(path, "user.object", json.dumps(kept).encode())
    has_owners |= any(header.lower() in OWNER_HEADERS for header in headers)

if has_owners:
    print("has-owners")
