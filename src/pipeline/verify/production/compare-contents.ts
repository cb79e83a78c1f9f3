// Reads the restored files of the manifest's sample: each must have production's hash, and a secret file must not consist of null bytes.
import { type Difference, Differences } from './differences.ts';

/** `cause` is what it means if the contents differ. */
export type SampledFile = { readonly path: string; readonly bytes: number } & (
  | { readonly cause: 'hash'; readonly mtime: number; readonly hash: string }
  | { readonly cause: 'zeros' | 'maybe-zeros' }
);

/** Runs a Python script, with the restored mount as its argument, and returns its output. */
export type RunOnMount = (script: string, input: string) => Promise<string>;

/** Prints for each file whether it differs. It is null if a service has changed the file, or the file is not in this run's part. */
const SCRIPT = `
import hashlib, json, os, stat, sys

def digest(path):
    if os.path.islink(path):
        return hashlib.sha256(os.readlink(path) + b'\\n').hexdigest()
    with open(path, 'rb') as file:
        return hashlib.file_digest(file, 'sha256').hexdigest()

def is_zeros(path):
    with open(path, 'rb') as file:
        return not any(any(chunk) for chunk in iter(lambda: file.read(65536), b''))

def differs(sampled):
    path = (sys.argv[1] + '/' + sampled['path']).rstrip('/').encode()
    def is_unchanged():
        now = os.lstat(path)
        if 'hash' not in sampled:
            return stat.S_ISREG(now.st_mode) and now.st_size == sampled['bytes']
        has_size = stat.S_ISLNK(now.st_mode) or stat.S_ISREG(now.st_mode) and now.st_size == sampled['bytes']
        return has_size and int(now.st_mtime) == sampled['mtime']
    try:
        if not is_unchanged():
            return None
        found = not digest(path).startswith(sampled['hash']) if 'hash' in sampled else is_zeros(path)
        return found if is_unchanged() else None
    except (FileNotFoundError, NotADirectoryError):
        return None

json.dump([differs(one) for one in json.load(sys.stdin.buffer)], sys.stdout)
`;

export interface ComparedContents {
  readonly hashed: number;
  readonly differences: readonly Difference[];
}

export async function compareContents(
  run: RunOnMount | undefined,
  sample: readonly SampledFile[],
): Promise<ComparedContents> {
  if (!run || sample.length === 0) return { hashed: 0, differences: [] };
  const differs = JSON.parse(await run(SCRIPT, JSON.stringify(sample))) as (boolean | null)[];
  const differences = new Differences();
  for (const { cause, path, bytes } of sample.filter((_, index) => differs[index]))
    differences.add({ cause, id: cause, pattern: path, files: 1, bytes });
  const hashed = sample.filter(({ cause }, index) => cause === 'hash' && differs[index] !== null);
  return { hashed: hashed.length, differences: differences.list() };
}
