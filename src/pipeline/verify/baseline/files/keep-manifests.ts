// Keeps what manifest.py prints. The entries stay on disk: there may be millions.
import { createHash } from 'node:crypto';
import type { Readable } from 'node:stream';
import { type Advise, Reading } from '../../../../databases/common/reading.ts';
import type { Exclusion } from '../../../../model/check.ts';
import { forEachLine } from '../../../../support/for-each-line.ts';
import { SpooledLines } from '../../../../support/spooled-lines.ts';
import type { Entry } from './entry.ts';

/** The files of a volume at one time. */
export interface FileManifest extends AsyncIterable<Entry> {
  /** How many entries, the root among them. */
  readonly entries: number;
  /** Digest of all entries: two manifests are equal if their digests are. */
  readonly sha256: string;
  readonly excluded: readonly Exclusion[];
  /** Set for files of production. */
  readonly areNamesHidden?: true;
  /** @internal The same entries, which is faster. */
  readonly batches?: () => AsyncIterable<readonly Entry[]>;
  /** @internal The database files by their paths, if they were asked for. */
  readonly databases?: ReadonlyMap<string, Reading>;
  /** @internal */
  readonly markers?: readonly Marker[];
}

export interface Marker {
  readonly id: string;
  /** The node on which it was written. */
  readonly node: string;
}

type Note =
  | readonly ['marker', id: string, node: string]
  | readonly ['database', path: string, module: number]
  | readonly ['end', excluded: readonly Exclusion[]];

/** Returns the mounts that it has read to their end. @param advisers of the databases, in the order of their modules */
export async function keepManifests(
  output: Readable,
  advisers: readonly Advise[] = [],
): Promise<FileManifest[]> {
  const manifests: FileManifest[] = [];
  const begin = () => ({
    lines: new SpooledLines(),
    hash: createHash('sha256'),
    entries: 0,
    markers: [] as Marker[],
    databases: new Map<string, Reading>(),
    database: undefined as Reading | undefined,
  });
  let mount = begin();
  const takeNote = (note: Note): void => {
    const { lines, hash, entries, markers, databases } = mount;
    if (note[0] === 'marker') markers.push({ id: note[1], node: note[2] });
    else if (note[0] === 'database')
      databases.set(note[1], (mount.database = new Reading(advisers[note[2]])));
    else {
      manifests.push(
        toManifest({ entries, sha256: hash.digest('hex'), excluded: note[1] }, lines, { markers, databases }),
      );
      mount = begin();
    }
  };
  await forEachLine(output, '\n', (line) => {
    if (line.startsWith('#')) takeNote(JSON.parse(line.slice(1)) as Note);
    else if (mount.database) mount.database.take(line);
    else {
      mount.lines.add(line);
      mount.hash.update(line);
      mount.entries++;
    }
  });
  return manifests;
}

/** Only the facts are enumerable: manifests with the same facts are equal, also for a test runner. */
function toManifest(
  facts: Pick<FileManifest, 'entries' | 'sha256' | 'excluded'>,
  lines: SpooledLines,
  { markers, databases }: Pick<FileManifest, 'markers' | 'databases'>,
): FileManifest {
  lines.flush();
  async function* batches(): AsyncGenerator<Entry[]> {
    for await (const batch of lines.batches()) yield JSON.parse(`[${batch.join()}]`) as Entry[];
  }
  async function* entries(): AsyncGenerator<Entry> {
    for await (const batch of batches()) yield* batch;
  }
  return Object.defineProperties(facts, {
    [Symbol.asyncIterator]: { value: entries },
    batches: { value: batches },
    markers: { value: markers },
    databases: { value: databases },
  }) as unknown as FileManifest;
}
