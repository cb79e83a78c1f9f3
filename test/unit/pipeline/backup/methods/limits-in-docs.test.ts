// What a method does not restore is on its page in docs/reference/methods, generated from the limits that the method declares. What most
// methods of volumes have in common is explained once, in README.md: their pages name it, and link there.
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

/** Every method of a page, once for each option that changes its limits. */
type Pages = Readonly<Record<string, readonly Variant[]>>;

const VOLUMES: Pages = {
  'volume-archive': [variant('volumeArchive')],
  'docker-cp': [variant('dockerCp'), variant('dockerCp', { whileStopped: true })],
  rsync: [variant('rsync'), variant('rsync', { preserve: 'all' })],
  restic: [variant('restic'), variant('restic', { via: 's3' })],
  borg: [variant('borg')],
  'volume-companion': [variant('volumeCompanion')],
  'volume-plugin': [variant('volumePlugin'), variant('volumePlugin', { whileStopped: true })],
};
const PAGES: Pages = {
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
    variant('swarmState', { hot: true }),
    variant('swarmState', { keepUnlockKey: false }),
  ],
};

const limitsOf = (variants: readonly Variant[]): string[] => [
  ...new Set(variants.flatMap(({ limits }) => limits)),
];

/** Limits on more than half of the pages about volumes. */
const SHARED = limitsOf(Object.values(VOLUMES).flat()).filter(
  (sentence) =>
    Object.values(VOLUMES).filter((variants) => limitsOf(variants).includes(sentence)).length >
    Object.keys(VOLUMES).length / 2,
);
const SHARED_HEADING = 'Often lost';
const SHARED_LINK = `README.md#${SHARED_HEADING.toLowerCase().replaceAll(' ', '-')}`;
/** What a shared limit is about: its words before the explanation. */
const subjectOf = (sentence: string): string => sentence.split(/[:,]/)[0] ?? '';

const toList = (sentences: readonly string[]): string =>
  sentences.map((sentence) => `- ${sentence}`).join('\n');

/** A call without options says so if the page also has that method with options. */
function labelOf({ call }: Variant, variants: readonly Variant[]): string {
  const isDefault =
    call.endsWith('()') && variants.some((other) => other.call.startsWith(`${call.slice(0, -1)}{`));
  return `\`${call}\`${isDefault ? ' with its default options' : ''}`;
}

/** What no method of the page restores, then what only some of them don't. */
function listsOf(page: string, variants: readonly Variant[]): string[] {
  const groups = groupBy(limitsOf(variants), (sentence) =>
    variants
      .filter(({ limits }) => limits.includes(sentence))
      .map((one) => labelOf(one, variants))
      .join(' or '),
  );
  const all = variants.map((one) => labelOf(one, variants)).join(' or ');
  const also = [...groups].some(([names]) => names === all) ? 'also ' : '';
  return [...groups]
    .sort(([a], [b]) => Number(b === all) - Number(a === all))
    .flatMap(([names, sentences]) => {
      const shared = page in VOLUMES ? sentences.filter((one) => SHARED.includes(one)) : [];
      const own = sentences.filter((one) => !shared.includes(one));
      const links = shared.map((one) => `[${subjectOf(one)}](${SHARED_LINK})`);
      return [
        ...(names === all ? [] : [`If you use ${names}, the following is ${also}not restored:`]),
        toList([...own, ...links]),
      ];
    });
}

const COMMENT = '<!-- npm run docs -->';
/** To the next heading: nothing else is written there. */
const GENERATED = new RegExp(`${COMMENT}\n[^]*?(?=\n#|$)`);

async function expectGenerated(page: string, heading: string, lists: readonly string[]): Promise<void> {
  const file = join(import.meta.dirname, '../../../../../docs/reference/methods', `${page}.md`);
  const text = await readFile(file, 'utf8');
  const [, section = ''] = text.split(`# ${heading}\n`);
  expect(section.split('\n#')[0]).toContain(COMMENT);
  const expected = text.replace(GENERATED, () => `${[COMMENT, ...lists].join('\n\n')}\n`);
  await expect(expected).toMatchFileSnapshot(file);
}

test.for(Object.entries(PAGES))(
  'docs/reference/methods/%s.md lists the limits (npm run docs updates it)',
  ([page, variants]) => expectGenerated(page, 'Not restored', listsOf(page, variants)),
);

test('README.md explains the limits that pages only name (npm run docs updates it)', () =>
  expectGenerated('README', SHARED_HEADING, [toList(SHARED)]));

test('every method is on a page', () => {
  const named = Object.values(PAGES).flatMap((variants) => variants.map(({ name }) => name));
  for (const name of Object.keys(methods))
    expect(named).toContain(name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`));
});
