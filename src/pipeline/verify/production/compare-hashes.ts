// Compares the restored files of the manifest's sample with production's hashes.
import { outputOrThrow } from '../../../lab/containers/sidecar.ts';
import { runAsRoot, type Volume } from '../../../lab/containers/volume.ts';
import type { HashedFile } from './compare-files.ts';
import { type Difference, Differences } from './differences.ts';

/** Prints the hash of each file. It is empty if a service has changed the file, or the file is not in this run's part. */
const SCRIPT = `
import hashlib, json, os, stat, sys

def digest(path, size, mtime):
    def is_unchanged():
        now = os.lstat(path)
        return stat.S_ISREG(now.st_mode) and (now.st_size, int(now.st_mtime)) == (size, mtime)
    try:
        if not is_unchanged():
            return ''
        with open(path, 'rb') as file:
            found = hashlib.file_digest(file, 'sha256').hexdigest()
        return found if is_unchanged() else ''
    except (FileNotFoundError, NotADirectoryError):
        return ''

files = json.load(sys.stdin.buffer)
json.dump([digest(('/volume/' + path).rstrip('/').encode(), size, mtime) for path, size, mtime in files], sys.stdout)
`;

export interface ComparedHashes {
  readonly hashed: number;
  readonly differences: readonly Difference[];
}

export async function compareHashes(
  volume: Volume | undefined,
  sample: readonly HashedFile[],
): Promise<ComparedHashes> {
  if (!volume || sample.length === 0) return { hashed: 0, differences: [] };
  const input = JSON.stringify(sample.map((file) => file.slice(0, 3)));
  const ended = await runAsRoot(volume, '/volume:ro', ['python3', '-c', SCRIPT], { input });
  const found = JSON.parse(outputOrThrow('python3', volume.node, 'volume-unreadable', ended)) as string[];
  const differences = new Differences();
  for (const [index, [path, bytes, , hash]] of sample.entries())
    if (found[index] && found[index] !== hash)
      differences.add({ cause: 'hash', id: 'hash', pattern: path, files: 1, bytes });
  return { hashed: found.filter(Boolean).length, differences: differences.list() };
}
