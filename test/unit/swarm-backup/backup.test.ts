// A backup harms nothing that runs, because it has nothing to do so: no module that it imports, directly or not, stops an engine or changes a
// service, a node or a setting.
import { readFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../support/program.ts';

/** Types are gone when the program runs. */
const IMPORT = /^(?:import|export) (?!type )[^;]*?from '(?<path>\.[^']+)'/gm;

/** Returns the modules that `path` loads, itself included. */
async function modulesOf(path: string, found = new Set<string>()): Promise<ReadonlySet<string>> {
  if (found.has(path)) return found;
  found.add(path);
  const text = await readFile(join(ROOT, path), 'utf8');
  for (const { groups } of text.matchAll(IMPORT))
    await modulesOf(relative(ROOT, join(ROOT, dirname(path), groups?.['path'] ?? '')), found);
  return found;
}

const CHANGES = [
  'src/swarm-backup/engine/host.ts',
  'src/swarm-backup/engine/unlock.ts',
  'src/swarm-backup/undo.ts',
  'src/swarm-backup/raft-snapshot.ts',
  'src/swarm-backup/running/containers.ts',
  'src/swarm-backup/running/pin.ts',
  'src/lab/swarm/membership.ts',
  'src/lab/swarm/service/edit-service.ts',
];

test('loads nothing that stops or changes what runs', async () => {
  const loaded = await modulesOf('src/swarm-backup/backup.ts');
  expect(loaded).toContain('src/swarm-backup/copy/copy-running.ts');
  expect(CHANGES.filter((path) => loaded.has(path))).toEqual([]);
});

test('a restore does, and so the modules have these names', async () => {
  const loaded = new Set([
    ...(await modulesOf('src/swarm-backup/restore.ts')),
    ...(await modulesOf('src/cli/commands/swarm/swarm-manager.ts')),
    'src/swarm-backup/engine/host.ts',
  ]);
  expect(CHANGES.filter((path) => !loaded.has(path))).toEqual([]);
});
