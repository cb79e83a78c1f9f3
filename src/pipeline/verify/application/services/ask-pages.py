"""Asks the ports of one container for `/`, and for the pages and pictures behind it, for ask-pages.ts. It only connects to these ports.

Its input is JSON: host, ports, pages (the most), seconds.
Each port has: address, port, timeout, failsFrom (a status), patience (seconds, with a failure, a gateway and silence).
It prints a list with port, status and pages for each. The status is null if the port does not answer in HTTP.
"""

import http.client
import json
import re
import ssl
import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from html.parser import HTMLParser
from urllib.parse import quote, urljoin, urlsplit, urlunsplit

LARGEST_BODY = 1 << 19
MOST_REDIRECTS = 5
AT_ONCE = 4
# So many are asked, however slow the application is.
LEAST_PAGES = 8
OF_GATEWAYS = (502, 503, 504)


@dataclass
class Answer:
    url: str
    status: int
    location: str | None
    is_html: bool
    body: bytes


@dataclass
class Port:
    address: str
    port: int
    timeout: float
    has_tls: bool = False

    def get(self, url: str) -> Answer | None:
        """The host of the address is only named in the request: applications answer to production's name."""
        parts = urlsplit(url)
        if self.has_tls:
            # The certificate is for production's name.
            context = ssl._create_unverified_context()
            client = http.client.HTTPSConnection(self.address, self.port, timeout=self.timeout, context=context)
        else:
            client = http.client.HTTPConnection(self.address, self.port, timeout=self.timeout)
        headers = {"Host": parts.netloc, "Accept": "text/html,*/*", "User-Agent": "swarm-drill", "Connection": "close"}
        if parts.scheme == "https":
            headers["X-Forwarded-Proto"] = "https"
        try:
            target = urlunsplit(("", "", parts.path or "/", parts.query, ""))
            client.request("GET", quote(target, safe="%/?&=+:;,@!$'()*~[]"), headers=headers)
            answer = client.getresponse()
            is_html = "html" in answer.getheader("Content-Type", "")
            # Anything else may be a stream without an end.
            body = answer.read(LARGEST_BODY) if is_html else b""
            return Answer(url, answer.status, answer.getheader("Location"), is_html, body)
        except (OSError, ValueError, http.client.HTTPException):
            return None
        finally:
            client.close()

    def follow(self, url: str, hosts: set[str] | None = None) -> Answer | None:
        """Follows redirects to these hosts; without them, to any that is the application's own."""
        answer = self.get(url)
        for _ in range(MOST_REDIRECTS):
            if not answer or answer.status // 100 != 3 or not answer.location:
                break
            target = join(answer.url, answer.location)
            if not target or (hosts is not None and urlsplit(target).netloc not in hosts):
                break
            further = self.get(target)
            # The page of a single sign-on is not here.
            if not further or further.status // 100 == 4:
                break
            answer = further
        return answer


def join(base: str, link: str) -> str | None:
    try:
        parts = urlsplit(urljoin(base, link.strip()))
    except ValueError:
        return None
    return urlunsplit(parts._replace(fragment="")) if parts.scheme in ("http", "https") else None


class Links(HTMLParser):
    def __init__(self, page: Answer) -> None:
        super().__init__()
        self.base = page.url
        self.pages: list[str] = []
        self.pictures: list[str] = []
        self.hosts: Counter[str] = Counter()
        # The parser refuses some broken markup.
        with suppress(AssertionError):
            self.feed(page.body.decode(errors="replace") if page.is_html else "")

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        fields = dict(attrs)
        link = fields.get("src") or fields.get("href")
        url = link and join(self.base, link)
        if not url:
            return
        if tag == "base":
            self.base = url
        if tag in ("a", "img"):
            (self.pages if tag == "a" else self.pictures).append(url)
        self.hosts[urlsplit(url).netloc] += 1


def open_front(port: Port, host: str, fails_from: int, patience: dict[str, float]) -> Answer | None:
    """Asks again while the application may still be starting."""
    began = time.monotonic()
    while True:
        asked = time.monotonic()
        front = port.follow(f"{'https' if port.has_tls else 'http'}://{host}/")
        is_refused = (not front and time.monotonic() - asked < port.timeout) or (front and front.status == 400)
        if is_refused and not port.has_tls:
            port.has_tls = True
            secure = port.follow(f"https://{host}/")
            port.has_tls = secure is not None
            front = secure or front
        if front and front.status < fails_from:
            return front
        kind = "silence" if not front else "gateway" if front.status in OF_GATEWAYS else "failure"
        if time.monotonic() - began >= patience[kind]:
            return front
        time.sleep(0.5)


def path_of(url: str) -> str:
    parts = urlsplit(url)
    return urlunsplit(("", "", parts.path or "/", parts.query, ""))


def shape_of(url: str) -> str:
    """Pages of one shape run the same code."""
    parts = urlsplit(url)
    return f"{parts.path.count('/')} {re.sub(r'=[^&]*', '', parts.query)} {parts.path.rpartition('.')[2][:4] if '.' in parts.path else ''}"


def crawl(port: Port, front: Answer, most: int, seconds: float) -> dict[str, int | None]:
    """Returns the status of each path. The order depends on nothing but the pages, so that the next drill asks the same."""
    end = time.monotonic() + seconds
    first = Links(front)
    # Many applications write production's name into each link.
    hosts = {urlsplit(front.url).netloc, *(host for host, _ in first.hosts.most_common(1))}
    known = {"/", path_of(front.url)}
    waiting: list[str] = []
    shapes: Counter[str] = Counter()
    statuses: dict[str, int | None] = {}

    def add(links: Links) -> None:
        for url in links.pictures + links.pages:
            if urlsplit(url).netloc in hosts and path_of(url) not in known:
                known.add(path_of(url))
                waiting.append(url)

    def take() -> str:
        url = min(waiting[:500], key=lambda one: shapes[shape_of(one)])
        waiting.remove(url)
        shapes[shape_of(url)] += 1
        return url

    def ask(url: str) -> Answer | None:
        answer = port.follow(url, hosts)
        # Once more: several requests at once may have got in each other's way.
        return port.follow(url, hosts) if answer and answer.status >= 500 else answer

    add(first)
    with ThreadPoolExecutor(AT_ONCE) as pool:
        while waiting and len(statuses) < most and (time.monotonic() < end or len(statuses) < LEAST_PAGES):
            urls = [take() for _ in range(min(AT_ONCE, len(waiting), most - len(statuses)))]
            for url, answer in zip(urls, pool.map(ask, urls), strict=True):
                statuses[path_of(url)] = answer and answer.status
                if answer and answer.status < 300:
                    add(Links(answer))
    return statuses


def look_at(asked: dict, request: dict) -> dict:
    port = Port(asked["address"], asked["port"], asked["timeout"])
    front = open_front(port, request["host"], asked["failsFrom"], asked["patience"])
    if not front:
        return {"port": port.port, "status": None, "pages": {}}
    port.timeout = min(port.timeout, 5)
    pages = crawl(port, front, request["pages"], request["seconds"]) if front.status < 300 else {}
    return {"port": port.port, "status": front.status, "pages": pages}


def main() -> None:
    request = json.load(sys.stdin.buffer)
    with ThreadPoolExecutor(len(request["ports"])) as pool:
        json.dump(list(pool.map(lambda asked: look_at(asked, request), request["ports"])), sys.stdout)


if __name__ == "__main__":
    main()
