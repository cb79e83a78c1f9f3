// Reads single files of the WAL that a backup tool has stored: from its copy in a container, or from the backup source.
import { posix } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { openPlain } from '../../common/dump-format.ts';
import type { Restoring, Run, StoredBackup } from '../../tool.ts';

export interface WalArchive {
  /** Of its segments and history files, sorted. */
  readonly names: readonly string[];
  /** Returns the file as the server wrote it. */
  readonly read: (name: string) => Promise<Buffer>;
}

/** Returns the WAL files among these paths by their names. pgBackRest adds a checksum, and Barman has its newest segment only in part. */
function byName(paths: readonly string[]): Map<string, string> {
  const found = paths.flatMap((path) => {
    const [name] = /^[\dA-F]{8}(?:\.history$|[\dA-F]{16}(?=$|-|\.partial$))/.exec(posix.basename(path)) ?? [];
    return name === undefined ? [] : [[name, path] as const];
  });
  // Of two files with one name, the last one counts.
  const isWhole = (path: string): number => Number(!path.endsWith('.partial'));
  return new Map(found.toSorted(([, a], [, b]) => isWhole(a) - isWhole(b)));
}

/** @param paths of the files in the backup that may be WAL */
export function openStoredWal({ read }: StoredBackup, paths: readonly string[]): WalArchive {
  const files = byName(paths);
  return {
    names: [...files.keys()].sort(),
    async read(name) {
      const stored = Readable.from([await read(files.get(name) ?? name)], { objectMode: false });
      return buffer((await openPlain(stored, name)).stream);
    },
  };
}

/** In bytes. As base64, it still fits into what `run` returns. */
const PART = 11 * 2 ** 20;

/** @param paths as of `openStoredWal` @param fetch its script writes the WAL file `$NAME`, whose path is `$STORED`, to `$FILE` */
export function openCopiedWal(
  { run }: Restoring,
  paths: readonly string[],
  fetch: Run & { readonly command: string },
): WalArchive {
  const files = byName(paths);
  const command = `set -e
FILE=$(mktemp -d)/wal
${fetch.command}
gzip -1n <"$FILE" | tail -c "+$FROM" | head -c ${PART} | base64
rm -r "\${FILE%/wal}"`;
  async function read(name: string): Promise<Buffer> {
    const parts: Buffer[] = [];
    while ((parts.at(-1)?.length ?? PART) === PART) {
      const env = {
        ...fetch.env,
        NAME: name,
        STORED: files.get(name) ?? name,
        FROM: String(parts.length * PART + 1),
      };
      parts.push(Buffer.from(await run({ ...fetch, command, env }), 'base64'));
    }
    return promisify(gunzip)(Buffer.concat(parts));
  }
  return { names: [...files.keys()].sort(), read };
}
