# Measures which datagrams arrive from other nodes, and how long their answers take.
# Arguments: datagrams per peer, their size in bytes, seconds to send and listen, addresses of the peers.
# Prints "ready", waits for a line, measures, and prints as JSON for each peer: how many of its datagrams arrived here, and the median round
# trip in ms (null if no answer came).
import contextlib
import json
import socket
import statistics
import sys
import time

PORT = 47947

count, size, duration = int(sys.argv[1]), int(sys.argv[2]), float(sys.argv[3])
peers = sys.argv[4:]
arrived = dict.fromkeys(peers, 0)
trips = {peer: [] for peer in peers}

endpoint = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
endpoint.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 22)
endpoint.bind(("0.0.0.0", PORT))
print("ready", flush=True)
sys.stdin.readline()

start = time.monotonic()
sent = 0
while time.monotonic() < start + duration:
    # All are sent in the first half, evenly; the second half is for those that are late.
    while sent < count and time.monotonic() >= start + sent * duration / 2 / count:
        for peer in peers:
            header = f"ping {time.monotonic_ns()} ".encode()
            with contextlib.suppress(OSError):  # the firewall of this node refuses what it drops
                endpoint.sendto(header.ljust(size, b"."), (peer, PORT))
        sent += 1
    endpoint.settimeout(max(0.0001, min(0.005, duration / 2 / count)))
    try:
        data, (sender, _) = endpoint.recvfrom(65536)
    except (TimeoutError, OSError):
        continue
    if sender not in arrived:
        continue
    kind, stamp = data.split()[:2]
    if kind == b"ping":
        arrived[sender] += 1
        with contextlib.suppress(OSError):
            endpoint.sendto(b"pong " + stamp, (sender, PORT))
    else:
        trips[sender].append((time.monotonic_ns() - int(stamp)) / 1e6)

median = {peer: statistics.median(trips[peer]) if trips[peer] else None for peer in peers}
print(json.dumps({peer: {"arrived": arrived[peer], "roundTrip": median[peer]} for peer in peers}))
