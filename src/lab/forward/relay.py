# The lab's end of relay.ts: connects to ports beside it when its input asks for that, and ends with its input. It listens nowhere.
import contextlib
import os
import queue
import socket
import struct
import sys
import threading

HEADER = struct.Struct(">BII")
OPEN, DATA, TAKEN, END, CLOSE = range(5)
WINDOW = 16
PIECE = 64 * 1024

connections = {}
writing = threading.Lock()


def send(kind, number, payload=b""):
    with writing:
        try:
            sys.stdout.buffer.write(HEADER.pack(kind, number, len(payload)) + payload)
            sys.stdout.buffer.flush()
        except OSError:
            os._exit(0)


def start(work):
    threading.Thread(target=work, daemon=True).start()


class Connection:
    def __init__(self, number, address):
        self.number, self.address = number, address
        self.pieces = queue.SimpleQueue()
        self.room = threading.Semaphore(WINDOW)
        self.server = None
        self.is_closed = False

    def write(self):
        host, _, port = self.address.rpartition(":")
        try:
            self.server = socket.create_connection((host, int(port)), timeout=10)
        except OSError as error:
            return send(CLOSE, self.number, (error.strerror or str(error)).encode())
        with self.server as server:
            server.settimeout(None)
            server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            send(OPEN, self.number)
            start(self.read)
            while (piece := self.pieces.get()) is not None:
                # A server may answer and close before it has read everything: its answer still counts.
                with contextlib.suppress(OSError):
                    if piece:
                        server.sendall(piece)
                    else:
                        server.shutdown(socket.SHUT_WR)
                if piece:
                    send(TAKEN, self.number)

    def read(self):
        with contextlib.suppress(OSError):
            while self.room.acquire() and not self.is_closed and (piece := self.server.recv(PIECE)):
                send(DATA, self.number, piece)
        send(END, self.number)

    def close(self):
        self.is_closed = True
        self.pieces.put(None)
        self.room.release()
        if self.server:
            with contextlib.suppress(OSError):
                self.server.shutdown(socket.SHUT_RDWR)


while len(header := sys.stdin.buffer.read(HEADER.size)) == HEADER.size:
    kind, number, size = HEADER.unpack(header)
    payload = sys.stdin.buffer.read(size)
    if kind == OPEN:
        connections[number] = Connection(number, payload.decode())
        start(connections[number].write)
    elif kind == TAKEN:
        connections[number].room.release()
    elif kind == CLOSE:
        connections.pop(number).close()
    else:
        connections[number].pieces.put(payload)
os._exit(0)
