"""Notes the calls that the lab can't serve, so that a drill doesn't blame a backup job for them. Python, because it is a filter of Swift.

bucket-notes.ts reads the notes. They have no name of a bucket or an object, and no value of a parameter.
"""

import functools
import html
import json
import re

from swift.common.middleware.s3api.s3response import S3NotImplemented
from swift.common.swob import Request

NOTES = "/vault/s3/notes"
# Swift ignores a parameter that it doesn't know: `DELETE /bucket?lifecycle` would delete the bucket, and `PUT /bucket/key?retention`
# would replace the object with the request's XML.
SUBRESOURCES = {"acl", "delete", "location", "logging", "object-lock", "tagging", "uploads", "versioning", "versions"}
ARGUMENTS = re.compile(
    r"x-id|x-amz-.*|response-.*|partNumber|uploadId|versionId"
    r"|list-type|prefix|delimiter|encoding-type|fetch-owner|metadata|bucket-region|start-after|continuation-token|max-.*|(.*-)?marker"
)


@functools.cache
def note(kind, text):
    with open(NOTES, "a") as file:
        file.write(json.dumps({"kind": kind, "text": text}) + "\n")


def serve(app, environment, start_response):
    request = Request(environment)
    bucket, _, key = environment["PATH_INFO"].lstrip("/").partition("/")
    named = sorted(name for name in request.params if not ARGUMENTS.fullmatch(name))
    call = f"{request.method} /{'<bucket>' if bucket else ''}{'/<key>' if key else ''}{'?' if named else ''}{'&'.join(named)}"
    if not SUBRESOURCES.issuperset(named):
        note("unserved", call)
        # Swift answers with the bucket's listing, which a client takes for an empty configuration.
        is_harmless = request.method == "GET" and not key
        return (app if is_harmless else S3NotImplemented("The lab's S3 server does not implement this call."))(environment, start_response)
    status, headers, body = request.call_application(app)
    if status.startswith("5"):
        body = [b"".join(body)]
        message = re.search(rb"<Message>([^<]*)", body[0])
        note("unserved", f"{call} ({html.unescape(message[1].decode()).rstrip('.') if message else status})")
    start_response(status, headers)
    return body


def filter_factory(_settings, **_own):
    return lambda app: functools.partial(serve, app)
