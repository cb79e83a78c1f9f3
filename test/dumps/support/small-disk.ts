// A file system of its own for the cache of swarm-drill, and a neighbour that writes to it.
import { mkdir, mkdtemp, rm, statfs, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { cacheDirectory } from '../../../src/support/cache-directory.mjs';

/** Writes a new file of 1 MB again and again until its input ends, and prints its errors and the least free space that it saw. */
const NEIGHBOUR = `
import json, os, select, sys
errors, least = 0, float("inf")
while not select.select([0], [], [], 0.005)[0]:
    try:
        with open(sys.argv[1] + "/neighbour", "wb") as file:
            file.write(bytes(10**6))
    except OSError:
        errors += 1
    space = os.statvfs(sys.argv[1])
    least = min(least, space.f_bavail * space.f_frsize)
    os.unlink(sys.argv[1] + "/neighbour")
print(json.dumps({"errors": errors, "least": least}))`;

const CLEAN_UP = 'cat; umount --lazy "$0/disk"; rm -r --one-file-system "$0"';

export async function openSmallDisk() {
  const home = await mkdtemp(join(tmpdir(), 'small-'));
  const path = join(home, 'disk');
  await mkdir(path);
  // In a session of its own, it outlives a test that is killed, and then sees the end of its input.
  const cleaner = execa('sh', ['-c', CLEAN_UP, home], { detached: true });
  const mount = 'truncate -s 8G "$0"; mkfs.ext4 -q -m0 "$0"; mount -o loop "$0" "$1"';
  await execa('sh', ['-ec', mount, `${path}.img`, path]);
  // Saves building the images.
  await mkdir(join(cacheDirectory(), 'images'), { recursive: true });
  await symlink(join(cacheDirectory(), 'images'), join(path, 'images'));
  const free = async (): Promise<number> => statfs(path).then(({ bavail, bsize }) => bavail * bsize);
  const filler = join(path, 'filler');
  return {
    path,
    free,
    /** Takes all other space. Default: none */
    async leave(bytes = Infinity): Promise<void> {
      await rm(filler, { force: true });
      const surplus = (await free()) - bytes;
      if (surplus > 0) await execa('fallocate', ['-l', String(surplus), filler], { reject: false });
    },
    async besideNeighbour<T>(work: () => Promise<T>): Promise<T & { errors: number; least: number }> {
      const neighbour = execa('python3', ['-c', NEIGHBOUR, path]);
      const result = await work().finally(() => neighbour.stdin.end());
      return { ...result, ...(JSON.parse((await neighbour).stdout) as { errors: number; least: number }) };
    },
    async [Symbol.asyncDispose](): Promise<void> {
      cleaner.stdin.end();
      await cleaner;
    },
  };
}
