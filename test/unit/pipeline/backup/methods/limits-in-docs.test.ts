// What a method does not restore is in its section of docs/reference/methods.md, generated from the limits that the method declares.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import type { Method } from '../../../../../src/model/method.ts';
import * as methods from '../../../../../src/pipeline/backup/methods/methods.ts';

type AnyMethod = Pick<Method<never, never, unknown>, 'name' | 'limits'>;

/** A method, and the call that selects it. */
function variant(name: keyof typeof methods, options?: object): AnyMethod & { method: string; call: string } {
  const create = methods[name] as (options?: object) => AnyMethod;
  return { ...create(options), method: name, call: `${name}(${options ? inspect(options) : ''})` };
}
type Variant = ReturnType<typeof variant>;

/** Every method of a section, once for each option that changes its limits. */
type Sections = Readonly<Record<string, readonly Variant[]>>;

const SECTIONS: Sections = {
  volumes: [
    variant('volumeArchive'),
    variant('dockerCp'),
    variant('dockerCp', { whileStopped: true }),
    variant('volumeCompanion'),
    variant('volumePlugin'),
    variant('volumePlugin', { whileStopped: true }),
    variant('rsync'),
    variant('rsync', { preserve: 'all' }),
    variant('restic'),
    variant('restic', { via: 's3' }),
    variant('borg'),
  ],
  'mariadb-dump': [variant('mariadbDump')],
  'postgres-dump': [variant('postgresDump')],
  'postgres-point-in-time': [
    variant('postgresBaseBackup'),
    variant('postgresPointInTime'),
    variant('postgresWalArchive'),
  ],
  valkey: [variant('valkeyRdb'), variant('valkeyAof')],
  'git-stack': [variant('gitStack'), variant('gitStack', { remote: 'vault' })],
  'service-export': [variant('serviceExport')],
  'swarm-state': [
    variant('swarmState'),
    variant('swarmState', { raftSnapshot: false }),
    variant('swarmState', { keepUnlockKey: false }),
  ],
};

/** Returns the methods that have the limit. A method is named by its calls if only some of its options have it. */
function methodsWith(limit: string, variants: readonly Variant[]): string[] {
  return [...Map.groupBy(variants, ({ method }) => method)].flatMap(([method, all]) => {
    const limited = all.filter(({ limits }) => limits.includes(limit));
    return limited.length === all.length ? [method] : limited.map(({ call }) => call);
  });
}

/** Returns a list of the limits, or a table if the section has several methods or options. */
function renderLimits(variants: readonly Variant[]): string {
  const sentences = [...new Set(variants.flatMap(({ limits }) => limits))];
  if (variants.length === 1) return `**Not restored:**\n\n${sentences.map((one) => `- ${one}`).join('\n')}`;
  const rows = sentences.map((one) => `| ${one} | \`${methodsWith(one, variants).join('`, `')}\` |`);
  return ['| not restored | by |', '| --- | --- |', ...rows].join('\n');
}

/** From the comment to the next heading: nothing else is written there. */
const GENERATED = /(<!-- npm run docs: ([\w-]+) -->)\n[^]*?(?=\n#|$)/g;

test('docs/reference/methods.md lists the limits (npm run docs updates it)', async () => {
  const file = join(import.meta.dirname, '../../../../../docs/reference/methods.md');
  const text = await readFile(file, 'utf8');
  const sections = [...text.matchAll(GENERATED)].map((match) => match[2]);
  expect(new Set(sections)).toEqual(new Set(Object.keys(SECTIONS)));
  const expected = text.replaceAll(
    GENERATED,
    (_, comment: string, section: string) => `${comment}\n\n${renderLimits(SECTIONS[section] ?? [])}\n`,
  );
  await expect(expected).toMatchFileSnapshot(file);
});

test('every method has a section', () => {
  const named = Object.values(SECTIONS).flatMap((variants) => variants.map(({ name }) => name));
  for (const name of Object.keys(methods))
    expect(named).toContain(name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`));
});
