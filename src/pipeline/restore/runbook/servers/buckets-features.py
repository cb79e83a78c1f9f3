"""Adds what backup jobs use of S3, and Swift's s3api refuses. Python, because it is a filter of Swift.

Storage classes, server-side encryption, tags and regions change nothing about how Swift stores an object. This filter takes them out of
the request, keeps them in a file beside Swift's disk, and puts them into later answers.
"""

import base64
import functools
import hashlib
import io
import json
import os
from urllib.parse import parse_qsl

from buckets_notes import note
from swift.common.middleware.s3api.etree import Element, SubElement, XMLSyntaxError, fromstring, tostring
from swift.common.middleware.s3api.s3response import MalformedXML, NoSuchBucket, NoSuchKey, S3NotImplemented
from swift.common.middleware.s3api.utils import sysmeta_header
from swift.common.swob import HTTPException, HTTPNoContent, HTTPOk, Request, wsgi_to_str, wsgi_unquote

PROPERTIES = "/vault/s3/properties"
CLASS, ENCRYPTION = "x-amz-storage-class", "x-amz-server-side-encryption"
KMS_KEY, CUSTOMER_KEY = f"{ENCRYPTION}-aws-kms-key-id", f"{ENCRYPTION}-customer-algorithm"
# An object in one of these classes has to be retrieved before it can be read.
ARCHIVE_CLASSES = ("GLACIER", "DEEP_ARCHIVE")
AWS_CLASSES = ("STANDARD", "STANDARD_IA", "ONEZONE_IA", "INTELLIGENT_TIERING", "REDUCED_REDUNDANCY", "GLACIER_IR", *ARCHIVE_CLASSES)
GOOGLE_CLASSES = ("NEARLINE", "COLDLINE", "ARCHIVE")
ENCRYPTIONS = ("AES256", "aws:kms", "aws:kms:dsse")
CHECKSUMS = tuple(f"x-amz-checksum-{name}" for name in ("crc32", "sha1", "sha256"))
# Swift verifies these only with a library that Debian doesn't install. The second is the default of aws-cli 2.
UNVERIFIED_CHECKSUMS = ("x-amz-checksum-crc32c", "x-amz-checksum-crc64nvme")


def file_of(name):
    return f"{PROPERTIES}/{hashlib.sha256(name.encode('latin1')).hexdigest()}"


def load(name):
    """Returns the properties of `bucket/`, of `bucket/key`, or of a multipart upload by its ID."""
    try:
        with open(file_of(name)) as file:
            return json.load(file)
    except FileNotFoundError:
        return {}


def save(name, properties):
    # Each port has its own process.
    draft = f"{PROPERTIES}/{os.getpid()}"
    with open(draft, "w") as file:
        json.dump(properties, file)
    os.replace(draft, file_of(name))


def parse(body):
    try:
        return fromstring(body)
    except XMLSyntaxError:
        raise MalformedXML() from None


def as_xml(element):
    return HTTPOk(body=tostring(element), content_type="application/xml")


class Call:
    """One request. The methods that serve it return the status, the headers and the body of the answer."""

    def __init__(self, swift, environment):
        self.swift, self.request = swift, Request(environment)
        self.headers, self.query = self.request.headers, self.request.params
        self.bucket, _, self.key = environment["PATH_INFO"].lstrip("/").partition("/")
        self.name = f"{self.bucket}/{self.key}"

    def serve(self):
        method, query = self.request.method, self.query
        checksums = {name: self.headers[name] for name in CHECKSUMS + UNVERIFIED_CHECKSUMS if name in self.headers}
        for name in UNVERIFIED_CHECKSUMS:
            self.headers.pop(name, None)
        if "x-amz-copy-source" in self.headers:
            # Otherwise, x-amz-copy-source-if-match is compared with Swift's own ETag of a multipart object, which no client has seen.
            self.headers["x-backend-etag-is-at"] = sysmeta_header("object", "etag")

        if not self.bucket or "acl" in query:
            return self.forward()
        if "tagging" in query and query.get("versionId", "null") == "null":
            return self.serve_tags()
        if not self.key:
            return self.serve_bucket()
        if "uploadId" in query:
            return self.complete_upload() if method == "POST" else self.forward()
        if method == "POST" and "uploads" in query:
            return self.start_upload()
        if method == "PUT":
            return self.put_object(checksums)
        return self.get_object() if method in ("GET", "HEAD") else self.forward()

    def forward(self):
        # Not get_response, which changes the case of the names of an object's metadata.
        return self.request.call_application(self.swift)

    def answer(self, response):
        return self.request.call_application(response)

    def read_body(self):
        body = self.request.body
        self.replace_body(body)
        return body

    def replace_body(self, body):
        self.headers.pop("transfer-encoding", None)
        self.request.environ.update({"wsgi.input": io.BytesIO(body), "CONTENT_LENGTH": str(len(body))})

    def exists(self):
        signed = {name: self.headers[name] for name in ("authorization", "date")}
        head = Request.blank(self.request.path, {"REQUEST_METHOD": "HEAD", "REMOTE_USER": self.request.remote_user}, signed)
        return head.get_response(self.swift).status_int != 404

    def require_existence(self):
        if not self.exists():
            raise NoSuchKey(wsgi_to_str(self.key)) if self.key else NoSuchBucket(self.bucket)

    def serve_tags(self):
        method, body = self.request.method, self.read_body()
        self.require_existence()
        properties = load(self.name)
        if method == "GET":
            tagging = Element("Tagging")
            tag_set = SubElement(tagging, "TagSet")
            for key, value in properties.get("tags", []):
                tag = SubElement(tag_set, "Tag")
                SubElement(tag, "Key").text, SubElement(tag, "Value").text = key, value
            return self.answer(as_xml(tagging))
        if method not in ("PUT", "DELETE"):
            return self.forward()
        tags = parse(body).iterfind("TagSet/Tag") if method == "PUT" else []
        save(self.name, {**properties, "tags": [(tag.findtext("Key"), tag.findtext("Value")) for tag in tags]})
        return self.answer(HTTPOk() if method == "PUT" else HTTPNoContent())

    def serve_bucket(self):
        method = self.request.method
        if method == "PUT" and not self.query.keys() - {"x-id"}:
            return self.create_bucket()
        if method == "GET" and "location" in self.query:
            self.require_existence()
            location = Element("LocationConstraint")
            location.text = load(self.name).get("region")
            return self.answer(as_xml(location))
        if method == "POST" and "delete" in self.query:
            # Today's clients send another checksum in its place.
            self.headers.setdefault("content-md5", base64.b64encode(hashlib.md5(self.read_body()).digest()).decode())
        return self.forward()

    def create_bucket(self):
        body = self.read_body()
        region = parse(body).findtext("LocationConstraint") if body else None
        self.replace_body(b"")
        for name in ("content-md5", *CHECKSUMS):
            self.headers.pop(name, None)
        # The lab has created the job's bucket, which the job can't know. AWS answers the same in us-east-1.
        answer = self.answer(HTTPOk(headers={"Location": f"/{self.bucket}"})) if self.exists() else self.forward()
        if region and is_success(answer):
            save(self.name, {**load(self.name), "region": region})
        return answer

    def take_properties(self):
        """Removes from the request what Swift would refuse, and returns the properties of the new object."""
        headers = {name: self.headers[name] for name in (CLASS, ENCRYPTION, KMS_KEY, CUSTOMER_KEY) if name in self.headers}
        if self.headers.pop(CLASS, "STANDARD") not in AWS_CLASSES + GOOGLE_CLASSES:
            raise S3NotImplemented(f"The storage class {wsgi_to_str(headers[CLASS])} is not known.")
        if headers.get(ENCRYPTION) in ENCRYPTIONS:
            del self.headers[ENCRYPTION]
        return {"headers": headers, "tags": parse_qsl(self.headers.pop("x-amz-tagging", ""), keep_blank_values=True)}

    def store(self, properties, answer):
        if not is_success(answer):
            return answer
        save(self.name, properties)
        headers = properties.get("headers", {})
        if headers.get(CLASS) in ARCHIVE_CLASSES:
            note("archived", headers[CLASS])
        if headers.get(ENCRYPTION, "").startswith("aws:kms") or CUSTOMER_KEY in headers:
            note("encrypted", "SSE-C" if CUSTOMER_KEY in headers else "SSE-KMS")
        return with_headers(answer, headers)

    def put_object(self, checksums):
        properties = {**self.take_properties(), "checksums": checksums}
        if "x-amz-copy-source" in self.headers:
            path, _, version = self.headers["x-amz-copy-source"].partition("?")
            source = wsgi_unquote(path).lstrip("/")
            if self.headers.get("x-amz-tagging-directive") != "REPLACE":
                properties["tags"] = load(source).get("tags", [])
            if source == self.name and properties["headers"] and not version:
                # This is how a client changes the class. Swift sees no change, and copies an object onto itself only from a version.
                self.headers["x-amz-copy-source"] = f"{path}?versionId=null"
        return self.store(properties, self.forward())

    def start_upload(self):
        properties = self.take_properties()
        answer = status, headers, body = self.forward()
        if not is_success(answer):
            return answer
        body = b"".join(body)
        save(parse(body).findtext("UploadId"), properties)
        return status, headers, [body]

    def complete_upload(self):
        return self.store(load(self.query["uploadId"]), self.forward())

    def get_object(self):
        answer = self.forward()
        if not is_success(answer):
            return answer
        properties = load(self.name)
        wants_checksums = self.headers.get("x-amz-checksum-mode") == "ENABLED" and answer[0].startswith("200")
        return with_headers(
            answer,
            {
                **properties.get("headers", {}),
                **(properties.get("checksums", {}) if wants_checksums else {}),
                **({"x-amz-tagging-count": str(len(properties["tags"]))} if properties.get("tags") else {}),
            },
        )


def is_success(answer):
    return answer[0].startswith("2")


def with_headers(answer, added):
    status, headers, body = answer
    # S3 names every class but the default.
    return status, [*headers, *(one for one in added.items() if one != (CLASS, "STANDARD"))], body


def filter_factory(_settings, **_own):
    def serve(swift, environment, start_response):
        try:
            status, headers, body = Call(swift, environment).serve()
        except HTTPException as refusal:
            return refusal(environment, start_response)
        start_response(status, headers)
        return body

    return lambda swift: functools.partial(serve, swift)
