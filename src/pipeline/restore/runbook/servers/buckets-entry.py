"""Lets the nodes into the buckets, with any key and in any region. Python, because it is a filter of Swift.

The drill does not know production's keys, so a request only has to be signed. It then counts as one of the account with all buckets.
"""

import re
import tempfile
from email.utils import formatdate

SIGNED_ADDRESS = re.compile(r"(?:^|&)(?:X-Amz-[\w-]+|AWSAccessKeyId|Signature|Expires)=[^&]*")
OF_SIGNATURE = ("AMZ_DATE", "AMZ_CONTENT_SHA256", "AMZ_SECURITY_TOKEN", "AMZ_TRAILER", "AMZ_SDK_CHECKSUM_ALGORITHM")
DENIED = b"<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>"


def without_chunks(environment):
    """Clients sign each piece of what they upload, as restic does with its lock."""
    source, body = environment["wsgi.input"], tempfile.SpooledTemporaryFile(1 << 24)  # noqa: SIM115 - Swift reads it later
    while size := int(source.readline().split(b";")[0], 16):
        body.write(source.read(size))
        source.readline()
    # A trailer has the checksum that other uploads have in a header.
    for name, value in re.findall(r"^(x-amz-checksum-\w+):(\S+)", source.read().decode(), re.MULTILINE):
        environment[f"HTTP_{name.upper().replace('-', '_')}"] = value
    environment.update({"wsgi.input": body, "CONTENT_LENGTH": str(body.tell())})
    body.seek(0)
    for name in ("CONTENT_ENCODING", "TRANSFER_ENCODING", "X_AMZ_DECODED_CONTENT_LENGTH"):
        environment.pop(f"HTTP_{name}", None)


def filter_factory(_settings, nodes, hosts, **_others):
    buckets = dict(one.split("=") for one in hosts.split())

    def enter(app, environment, start_response):
        query, signs = SIGNED_ADDRESS.subn("", environment.get("QUERY_STRING") or "")
        if environment["REMOTE_ADDR"] not in nodes.split() or not (signs or environment.get("HTTP_AUTHORIZATION")):
            start_response("403 Forbidden", [("Content-Type", "application/xml"), ("Content-Length", str(len(DENIED)))])
            return [DENIED]
        if environment.get("HTTP_X_AMZ_CONTENT_SHA256", "").startswith("STREAMING-"):
            without_chunks(environment)
        for name in OF_SIGNATURE:
            environment.pop(f"HTTP_X_{name}", None)
        if bucket := buckets.get(environment.get("HTTP_HOST", "").partition(":")[0].lower()):
            environment["PATH_INFO"] = f"/{bucket}{environment['PATH_INFO']}"
        environment.update(QUERY_STRING=query.lstrip("&"), HTTP_AUTHORIZATION="AWS drill:any", HTTP_DATE=formatdate(usegmt=True))
        # Swift starts a multipart upload only for an authenticated user.
        environment["REMOTE_USER"] = "drill"
        return app(environment, start_response)

    return lambda app: lambda environment, start_response: enter(app, environment, start_response)
