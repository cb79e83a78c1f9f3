// The backup of a machine in a temporary directory, and what `init` makes of it.
import { mkdir, mkdtemp, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { loadDrillFile, readOf } from '../../../src/drill-kinds/backup-drill.ts';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import type { Ask } from '../../../src/operations/init/choices.ts';
import { initMachine } from '../../../src/operations/init/machine/init-machine.ts';
import { itemsOf } from '../../support/accounting.ts';

export const STACKS = 'opt/stacks';
export const VOLUMES = 'var/lib/docker/volumes';

export const app = (volumes: readonly string[], more: object = {}) => ({
  services: { app: { image: 'web:1', volumes, ...more } },
});
export const postgres = { image: 'postgres:17', volumes: ['./pg:/var/lib/postgresql/data'] };

/** @param files of the backup in `bk`; an object is written as YAML */
export async function machineWith(files: Record<string, string | Buffer | object>) {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-discovery-'));
  onTestFinished(() => rm(home, { recursive: true }));
  const at = (path: string): string => join(home, path);
  const fileOf = (name: string): string => at(`drills/${name}.drill.yml`);
  const write = async (more: typeof files, folder = 'bk', changed = new Date()): Promise<void> => {
    for (const [name, content] of Object.entries(more)) {
      const path = join(home, folder, name);
      await mkdir(dirname(path), { recursive: true });
      await writeFile(
        path,
        typeof content === 'string' || content instanceof Buffer ? content : stringify(content),
      );
      await utimes(path, changed, changed);
    }
  };
  await write(files);
  return {
    at,
    write,
    async init(ask?: Ask, from = 'bk') {
      const all = await initMachine(at(from), { project: home, ask });
      return { all, states: Object.fromEntries(all.map(({ name, state }) => [name, state])) };
    },
    drill: async (name: string) => parse(await readFile(fileOf(name), 'utf8')) as BackupDrillInput,
    read: async (name: string) => readOf(await loadDrillFile(fileOf(name))),
    /** Returns what `validate` does not find in order. */
    async validate(name: string): Promise<string[]> {
      const needs = (await (await loadDrillFile(fileOf(name))).plan.check?.()) ?? [];
      return needs
        .filter(({ state, subject }) => state !== 'ok' && !/^(?:expect|line \d+)$/.test(subject))
        .map(({ state, subject, detail }) => `${state} ${subject}: ${detail}`);
    },
    items: async () =>
      (await itemsOf(at('drills'))).map(({ status, kind, path }) => `${status} ${kind} ${path}`).sort(),
  };
}
