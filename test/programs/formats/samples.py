# Writes a good file of each format into the folder that is its argument.
import bz2
import gzip
import io
import lzma
import os
import random
import sqlite3
import struct
import subprocess
import sys
import tarfile
import zipfile
from pathlib import Path

from PIL import Image

os.chdir(sys.argv[1])
noise = random.Random(1).randbytes(30_000)
picture = Image.frombytes("RGB", (100, 100), noise)


def box(name: bytes, content: bytes) -> bytes:
    return struct.pack(">I4s", 8 + len(content), name) + content


for ending in ("jpg", "png", "gif", "webp", "tif", "bmp", "pdf"):
    picture.save(f"a.{ending}")
picture.save("progressive.jpg", progressive=True)
picture.save("compressed.tif", compression="tiff_lzw")
picture.save("moving.gif", save_all=True, append_images=[picture.rotate(90), picture.rotate(180)])
for name, brand in (("a.heic", b"heic"), ("a.mp4", b"isom")):
    Path(name).write_bytes(box(b"ftyp", brand + bytes(4)) + box(b"mdat", noise))

subprocess.run(["qpdf", "--linearize", "--object-streams=generate", "a.pdf", "linearized.pdf"], check=True)
subprocess.run(["qpdf", "--encrypt", "user", "owner", "256", "--", "a.pdf", "encrypted.pdf"], check=True)

for name, entry in (("a.zip", "noise"), ("a.docx", "[Content_Types].xml")):
    with zipfile.ZipFile(name, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr(entry, noise)
for ending, module in (("gz", gzip), ("bz2", bz2), ("xz", lzma)):
    Path(f"a.{ending}").write_bytes(module.compress(noise))
subprocess.run(["zstd", "--quiet", "-o", "a.zst"], input=noise, check=True)
with tarfile.open("a.tar", "w") as tar:
    for name in "ab":
        header = tarfile.TarInfo(name)
        header.size = len(noise)
        tar.addfile(header, io.BytesIO(noise))
Path("a.7z").write_bytes(b"7z\xbc\xaf\x27\x1c" + struct.pack("<6xQQ4x", len(noise) - 10, 10) + noise)

database = sqlite3.connect("a.db", isolation_level=None)
database.execute("CREATE TABLE notes (text)")
database.executemany("INSERT INTO notes VALUES (?)", [(noise[:1000],)] * 50)
