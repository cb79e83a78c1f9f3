// What a method does not restore is on its page in docs/reference/methods, generated from the limits that the method declares. What most
// methods of volumes have in common is explained once, in README.md: their pages name it, and link there.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Method } from '../../../src/model/method.ts';
import * as methods from '../../../src/method/methods.ts';
import { groupBy } from '../../../src/support/backports/backports.ts';

type AnyMethod = Pick<Method<never, never, unknown>, 'name' | 'limits'>;
/** Every method of a page, once for each option that changes its limits. */
type Pages = Readonly<Record<string, readonly AnyMethod[]>>;

const VOLUMES: Pages = {
  'volume-archive': [methods.volumeArchive()],
  'docker-cp': [methods.dockerCp(), methods.dockerCp({ whileStopped: true })],
  rsync: [methods.rsync(), methods.rsync({ preserve: 'all' })],
  restic: [methods.restic(), methods.restic({ via: 's3' })],
  borg: [methods.borg()],
  'volume-companion': [methods.volumeCompanion()],
  'volume-plugin': [methods.volumePlugin(), methods.volumePlugin({ whileStopped: true })],
};
const PAGES: Pages = {
  ...VOLUMES,
  'mariadb-dump': [methods.mariadbDump()],
  'postgres-dump': [methods.postgresDump()],
  'postgres-point-in-time': [
    methods.postgresBaseBackup(),
    methods.postgresPointInTime(),
    methods.postgresWalArchive(),
  ],
  valkey: [methods.valkeyRdb(), methods.valkeyAof()],
  'git-stack': [methods.gitStack(), methods.gitStack({ remote: 'vault' })],
  'service-export': [methods.serviceExport()],
  'swarm-state': [
    methods.swarmState(),
    methods.swarmState({ raftSnapshot: false }),
    methods.swarmState({ hot: true }),
    methods.swarmState({ keepUnlockKey: false }),
  ],
};

const limitsOf = (variants: readonly AnyMethod[]): string[] => [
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

/** What no method of the page restores, then what only some of them don't. */
function listsOf(page: string, variants: readonly AnyMethod[]): string[] {
  const groups = groupBy(limitsOf(variants), (sentence) =>
    variants
      .filter(({ limits }) => limits.includes(sentence))
      .map(({ name }) => `\`${name}\``)
      .join(' or '),
  );
  const all = variants.map(({ name }) => `\`${name}\``).join(' or ');
  return [...groups]
    .sort(([a], [b]) => Number(b === all) - Number(a === all))
    .flatMap(([names, sentences]) => {
      const shared = page in VOLUMES ? sentences.filter((one) => SHARED.includes(one)) : [];
      const own = sentences.filter((one) => !shared.includes(one));
      const links = shared.map((one) => `[${subjectOf(one)}](${SHARED_LINK})`);
      return [
        ...(names === all ? [] : [`If you use ${names}, the following is not restored either:`]),
        toList([...own, ...links]),
      ];
    });
}

const COMMENT = '<!-- npm run docs -->';
/** To the next heading: nothing else is written there. */
const GENERATED = new RegExp(`${COMMENT}\n[^]*?(?=\n#|$)`);

async function expectGenerated(page: string, heading: string, lists: readonly string[]): Promise<void> {
  const file = join(import.meta.dirname, '../../../docs/reference/methods', `${page}.md`);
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
