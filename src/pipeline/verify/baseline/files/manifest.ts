// Reads the files of a volume, one entry after the other, with manifest.py on the node, and keeps them compressed: there may be a million.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Exclusion } from '../../../../model/check.ts';
import { DrillError } from '../../../../support/errors.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import { compressInMemory, decompressInMemory } from '../../../../support/compress-in-memory.ts';
import { iterate } from '../../../../support/backports/backports.ts';
import { type Entry, SINGLE_FILE } from './entry.ts';
import { areNamesHidden } from './without-names.ts';

/** A volume, or the source of a bind mount, on the node that holds it. */
export interface VolumeLocation {
  readonly node: Node;
  readonly name: string;
}

const PROGRAM = readFileSync(join(import.meta.dirname, 'manifest.py'), 'utf8');
/** The exit code of manifest.py if files changed while it read them. */
const CHANGED = 3;
const IS_FILE = '[ ! -e "$0" ] || [ -d "$0" ] || echo file';

/**
 * Reads every entry of a volume in its order, with content and all metadata.
 * @param excluded prefixes of paths that are not read; with a leading slash, exactly that path
 * @throws DrillError `files-changed` if they changed while they were read, `manifest` if they can't be read
 */
export async function readManifest(
  { node, name }: VolumeLocation,
  excluded: readonly string[] = [],
): Promise<FileManifest> {
  const isFile = name.startsWith('/') && (await node.exec(['sh', '-c', IS_FILE, name])).trim() === 'file';
  const running = await node.startTool({
    argv: ['python3', '-c', PROGRAM, ...excluded],
    volumes: { [name]: isFile ? `/single/${SINGLE_FILE}:ro` : '/data:ro' },
  });
  const isHidden = areNamesHidden(name);
  const manifest = await keepManifest(running.io, async () => {
    const exitCode = await running.exitCode();
    const printed = running.stderr();
    if (exitCode === 0) return JSON.parse(printed) as Exclusion[];
    const changed = exitCode === CHANGED;
    const detail = isHidden ? 'they change' : printed.trim();
    const reason = changed ? `: ${detail}` : ` (exit code ${exitCode})`;
    throw new DrillError(`the files of volume ${name} could not be read${reason}`, {
      code: changed ? 'files-changed' : 'manifest',
      node: node.name,
      output: isHidden ? undefined : printed,
      ...(changed && {
        hint: "Stop the service that writes to the volume. Or, in the drill's code, exclude the changing path. For example, `app.contents({ uploads: ['tmp'] })` and `baselines.files(volume, ['tmp'])` both skip the directory tmp.",
      }),
    });
  });
  return isHidden ? Object.assign(manifest, { areNamesHidden: true as const }) : manifest;
}

/** The files of a volume at one time. */
export interface FileManifest extends AsyncIterable<Entry> {
  /** How many entries, the root among them. */
  readonly entries: number;
  /** Digest of all entries: two manifests are equal if their digests are. */
  readonly sha256: string;
  readonly excluded: readonly Exclusion[];
  /** Set for files of production. */
  readonly areNamesHidden?: true;
}

/** Bytes that are compressed at once: each time costs some 20 kB of memory besides. */
const PART = 2 ** 20;

/** Keeps the lines of manifest.py. @param end returns what it has left out, or throws why it failed */
export async function keepManifest(
  lines: AsyncIterable<Buffer>,
  end: () => Promise<readonly Exclusion[]>,
): Promise<FileManifest> {
  const parts: Buffer[] = [];
  const waiting: Buffer[] = [];
  const hash = createHash('sha256');
  let [entries, size] = [0, 0];
  for await (const chunk of lines) {
    hash.update(chunk);
    waiting.push(chunk);
    size += chunk.length;
    if (size % PART < chunk.length) parts.push(compressInMemory(Buffer.concat(waiting.splice(0))));
    for (let at = -1; (at = chunk.indexOf('\n', at + 1)) >= 0;) entries++;
  }
  parts.push(compressInMemory(Buffer.concat(waiting)));
  const facts = { entries, sha256: hash.digest('hex'), excluded: await end() };
  // Not enumerable: manifests with the same facts are equal, also for a test runner.
  return Object.defineProperty(facts, Symbol.asyncIterator, {
    value: () => entriesOf(iterate(parts).map((part) => decompressInMemory(part))),
  }) as unknown as FileManifest;
}

/** Parses lines of JSON. */
export async function* entriesOf(lines: AsyncIterable<Buffer> | Iterable<Buffer>): AsyncGenerator<Entry> {
  let rest = '';
  for await (const chunk of lines) {
    // The output is ASCII, so no character is split between two chunks.
    const whole = (rest + chunk.toString('latin1')).split('\n');
    rest = whole.pop() ?? '';
    for (const line of whole) yield JSON.parse(line) as Entry;
  }
}
