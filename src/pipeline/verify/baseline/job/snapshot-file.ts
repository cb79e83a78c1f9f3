// Passes a snapshot to another drill of the run, in the lines that manifest.py prints. A server is a mount without files there.
import { createReadStream, createWriteStream } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import type { Reading } from '../../../../databases/common/reading.ts';
import { DrillError } from '../../../../support/errors.ts';
import { type FileManifest, keepManifests } from '../files/keep-manifests.ts';
import type { MountCopy, Snapshot } from './snapshot.ts';

interface Index {
  readonly copies: readonly Omit<MountCopy, 'files'>[];
  readonly servers: readonly string[];
}

/** Keeps what the comparison judges. Omits markers, advice, and servers that could not be read. */
export async function saveSnapshot(path: string, snapshot: Snapshot): Promise<void> {
  const { copies } = snapshot;
  const servers = [...snapshot.servers].flatMap(([name, databases]) =>
    databases instanceof DrillError ? [] : { name, databases },
  );
  async function* lines(): AsyncGenerator<string> {
    for (const { files } of copies) {
      for await (const batch of files.batches?.() ?? [])
        yield toText(batch.map((one) => JSON.stringify(one)));
      yield* linesOfDatabases(files.databases);
    }
    for (const { databases } of servers) yield* linesOfDatabases(databases);
  }
  const index: Index = {
    copies: copies.map(({ source, node }) => ({ source, node })),
    servers: servers.map(({ name }) => name),
  };
  await pipeline(lines, createWriteStream(`${path}.lines`));
  await writeFile(`${path}.json`, JSON.stringify(index));
}

const toText = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');

async function* linesOfDatabases(
  databases: ReadonlyMap<string, Reading> = new Map(),
): AsyncGenerator<string> {
  for (const [name, reading] of databases) {
    yield `#${JSON.stringify(['database', name, 0])}\n`;
    for await (const batch of reading.lines()) yield toText(batch);
  }
  yield '#["end",[]]\n';
}

export async function loadSnapshot(path: string): Promise<Snapshot> {
  const { copies, servers } = JSON.parse(await readFile(`${path}.json`, 'utf8')) as Index;
  const manifests = await keepManifests(createReadStream(`${path}.lines`));
  return {
    copies: copies.map((copy, at) => ({ ...copy, files: manifests[at] as FileManifest })),
    servers: new Map(
      servers.map((name, at) => [name, manifests[copies.length + at]?.databases ?? new Map()]),
    ),
  };
}
