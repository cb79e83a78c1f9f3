// Files that a clone has and nobody can read there: encrypted by git-crypt, or kept by Git LFS elsewhere.
import { open } from 'node:fs/promises';

const LOCKED: readonly (readonly [start: string, why: string, mend: string])[] = [
  ['\0GITCRYPT\0', 'the file is encrypted with git-crypt', 'Run `git-crypt unlock` before the drill.'],
  [
    'version https://git-lfs.github.com/',
    'the file is only a Git LFS pointer',
    'Run `git lfs pull` before the drill, or check out with LFS.',
  ],
];

/** Returns why the file can't be read as it is here, and what to do; undefined for any other. */
export async function whyLocked(file: string) {
  const handle = await open(file).catch(() => undefined);
  if (!handle) return undefined;
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(64), 0, 64, 0);
    const start = buffer.toString('latin1', 0, bytesRead);
    const found = LOCKED.find(([own]) => start.startsWith(own));
    return found && { why: found[1], mend: found[2] };
  } finally {
    await handle.close();
  }
}
