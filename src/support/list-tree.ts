// Everything below a folder. A recursive `readdir` follows symbolic links.
import { type Dirent, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** Lists a link as a link, and nothing behind it. */
export const listTree = (folder: string): Dirent[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? [entry, ...listTree(join(folder, entry.name))] : entry,
  );
