# Damages files, or restores them from copies made before. Prints the SHA-256 of each file by path as JSON.
# Arguments: the directory of the copies, the root that patterns are relative to, then one of these, then patterns
#   look
#   corrupt OFFSET,BYTES  inverts BYTES bytes from OFFSET; a negative offset counts from the end
#   truncate SIZE         keeps SIZE bytes; with "%" that part of them
#   restore               writes the copies back
import glob
import hashlib
import json
import os
import shutil
import sys

copies, root, verb, *patterns = sys.argv[1:]
setting = patterns.pop(0) if verb in ("corrupt", "truncate") else None
paths = sorted({path for pattern in patterns for path in glob.glob(root + pattern) if os.path.isfile(path)})
if not paths:
    sys.exit(f"no file matches {' or '.join(patterns)}")
hashes = {}
for path in paths:
    copy, size = copies + path, os.path.getsize(path)
    if setting and not os.path.exists(copy):
        os.makedirs(os.path.dirname(copy), mode=0o700, exist_ok=True)
        shutil.copyfile(path, copy)
    if verb == "corrupt":
        offset, length = map(int, setting.split(","))
        start = offset if offset >= 0 else size + offset
        if start < 0 or start + length > size:
            sys.exit(f"{path}: expected at least {max(start + length, -offset)} bytes, got {size}")
        with open(path, "r+b") as file:
            file.seek(start)
            inverted = bytes(byte ^ 0xFF for byte in file.read(length))
            file.seek(start)
            file.write(inverted)
    elif verb == "truncate":
        keep = int(size * int(setting[:-1]) / 100) if setting.endswith("%") else int(setting)
        if keep >= size:
            sys.exit(f"{path}: expected more than {keep} bytes, got {size}")
        os.truncate(path, keep)
    elif verb == "restore":
        # Into the same file, which a program may have open.
        with open(copy, "rb") as original, open(path, "r+b") as file:
            shutil.copyfileobj(original, file)
            file.truncate()
    with open(path, "rb") as file:
        hashes[path.removeprefix(root)] = hashlib.file_digest(file, "sha256").hexdigest()
print(json.dumps(hashes))
