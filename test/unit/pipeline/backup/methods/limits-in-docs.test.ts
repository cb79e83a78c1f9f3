// What a method does not restore is in its section of docs/reference/methods.md, generated from the limits that the method declares. What
// most methods of volumes have in common is explained once: their sections only name it.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import type { Method } from '../../../../../src/model/method.ts';
import * as methods from '../../../../../src/pipeline/backup/methods/methods.ts';
import { groupBy } from '../../../../../src/support/backports/backports.ts';

type AnyMethod = Pick<Method<never, never, unknown>, 'name' | 'limits'>;

/** A method, and the call that selects it. */
function variant(name: keyof typeof methods, options?: object): AnyMethod & { call: string } {
  const create = methods[name] as (options?: object) => AnyMethod;
  return { ...create(options), call: `${name}(${options ? inspect(options) : ''})` };
}
type Variant = ReturnType<typeof variant>;

/** Every method of a section, once for each option that changes its limits. */
type Sections = Readonly<Record<string, readonly Variant[]>>;

const VOLUMES: Sections = {
  'volume-archive': [variant('volumeArchive')],
  'docker-cp': [variant('dockerCp'), variant('dockerCp', { whileStopped: true })],
  rsync: [variant('rsync'), variant('rsync', { preserve: 'all' })],
  restic: [variant('restic'), variant('restic', { via: 's3' })],
  borg: [variant('borg')],
  'volume-companion': [variant('volumeCompanion')],
  'volume-plugin': [variant('volumePlugin'), variant('volumePlugin', { whileStopped: true })],
};
const SECTIONS: Sections = {
  ...VOLUMES,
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

const limitsOf = (variants: readonly Variant[]): string[] => [
  ...new Set(variants.flatMap(({ limits }) => limits)),
];

/** Limits on more than half of the sections about volumes. */
const SHARED = limitsOf(Object.values(VOLUMES).flat()).filter(
  (sentence) =>
    Object.values(VOLUMES).filter((variants) => limitsOf(variants).includes(sentence)).length >
    Object.keys(VOLUMES).length / 2,
);
const SHARED_SECTION = 'often-lost';
/** What a shared limit is about: its words before the explanation. */
const subjectOf = (sentence: string): string => sentence.split(/[:,]/)[0] ?? '';

const toList = (sentences: readonly string[]): string =>
  sentences.map((sentence) => `- ${sentence}`).join('\n');

/** A call without options says so if the section also has that method with options. */
function labelOf({ call }: Variant, variants: readonly Variant[]): string {
  const isDefault =
    call.endsWith('()') && variants.some((other) => other.call.startsWith(`${call.slice(0, -1)}{`));
  return `\`${call}\`${isDefault ? ' with its default options' : ''}`;
}

/** What no method of the section restores, then what only some of them don't. */
function listsOf(section: string, variants: readonly Variant[]): string[] {
  const groups = groupBy(limitsOf(variants), (sentence) =>
    variants
      .filter(({ limits }) => limits.includes(sentence))
      .map((one) => labelOf(one, variants))
      .join(' or '),
  );
  const all = variants.map((one) => labelOf(one, variants)).join(' or ');
  const opening = groups.has(all) ? 'Also not restored' : 'Not restored';
  return [...groups]
    .sort(([a], [b]) => Number(b === all) - Number(a === all))
    .flatMap(([names, sentences]) => {
      const shared = section in VOLUMES ? sentences.filter((one) => SHARED.includes(one)) : [];
      const own = sentences.filter((one) => !shared.includes(one));
      const links = shared.map((one) => `[${subjectOf(one)}](#${SHARED_SECTION})`).join('; ');
      return [
        names === all ? '**Not restored:**' : `**${opening}** by ${names}:`,
        toList([...own, ...(links === '' ? [] : [links])]),
      ];
    });
}

/** From the comment to the next heading: nothing else is written there. */
const GENERATED = /(<!-- npm run docs: ([\w-]+) -->)\n[^]*?(?=\n#|$)/g;

test('docs/reference/methods.md lists the limits (npm run docs updates it)', async () => {
  const file = join(import.meta.dirname, '../../../../../docs/reference/methods.md');
  const text = await readFile(file, 'utf8');
  const sections = [...text.matchAll(GENERATED)].map((match) => match[2]);
  expect(new Set(sections)).toEqual(new Set([SHARED_SECTION, ...Object.keys(SECTIONS)]));
  const expected = text.replaceAll(GENERATED, (_, comment: string, section: string) => {
    const variants = SECTIONS[section];
    return `${[comment, ...(variants ? listsOf(section, variants) : [toList(SHARED)])].join('\n\n')}\n`;
  });
  await expect(expected).toMatchFileSnapshot(file);
});

test('every method has a section', () => {
  const named = Object.values(SECTIONS).flatMap((variants) => variants.map(({ name }) => name));
  for (const name of Object.keys(methods))
    expect(named).toContain(name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`));
});
