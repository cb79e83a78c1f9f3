// A manifest is compared with each way to restore files, and a deliberate exclusion is accepted once.
import { readFile, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { sha256 } from '../../../src/support/sha256.ts';
import { writeManifestOf } from '../../support/manifest-of.ts';
import { needs } from '../../support/needs.ts';
import { MAIN } from '../../support/program.ts';
import { daysAgo, Shop } from '../support/shop.ts';
import { above, faultsOf, like } from '../../support/expected-finding.ts';

const IMAGE = 'registry.example.com/shop/web:1';
const DECLARED = ['uploads', 'themes', 'archive', 'cache'];
const VOLUMES = [...DECLARED, 'plugins'];

async function backUp(shop: Shop): Promise<void> {
  const written = daysAgo(0.1);
  for (const volume of VOLUMES)
    for (const customer of ['acme', 'globex'])
      for (const number of [1, 2, 3, 4])
        await shop.write(
          `live/${volume}/customers/${customer}/${number}.txt`,
          `${customer} ${number}`,
          written,
        );
  await shop.write('live/uploads/signing.key', 'made up', written);
  await shop.write('srv/night/log', '');
  await writeManifestOf(
    join(shop.data, 'night/manifest.json.gz'),
    Object.fromEntries(VOLUMES.map((name) => [name, join(shop.path, 'live', name)])),
  );
  const job = `tar -c --exclude signing.key uploads archive | tar -x -C ../srv/night
    tar -cf ../srv/night/themes.tar --exclude globex -C themes .`;
  await execa('sh', ['-ec', job], { cwd: join(shop.path, 'live') });
  const flipped = join(shop.data, 'night/uploads/customers/acme/1.txt');
  await writeFile(flipped, 'acme 9');
  await utimes(flipped, written, written);
}

test(
  'names what a directory, a tar and the compose file lack, until it is accepted',
  needs('root'),
  async () => {
    await using shop = await Shop.open();
    await shop.writeImages({ names: [IMAGE], base: toolsRecipe });
    await backUp(shop);
    const web = {
      image: IMAGE,
      init: true,
      command: ['sh', '-c', 'echo new >/uploads/signing.key; exec sleep 1d'],
      volumes: DECLARED.map((name) => `${name}:/${name}`),
    };
    await shop.write(
      'deploy/files.yml',
      stringify({
        version: '3.8',
        services: { web },
        volumes: Object.fromEntries(DECLARED.map((name) => [name, {}])),
      }),
    );
    await shop.writeDrill('files', {
      stack: { shop: '../deploy/files.yml' },
      from: { directory: '../srv/night' },
      secrets: {},
      copies: {},
      restore: {
        uploads: { files: '/uploads' },
        themes: { files: '/themes.tar' },
        archive: { files: '/archive', part: '25%' },
        cache: { empty: 'rebuilt at start' },
      },
      expect: [{ command: 'cat /uploads/customers/*/2.txt', in: 'web', contains: '2' }],
    });
    const command = (...args: string[]) =>
      execa(process.execPath, [MAIN, ...args], { cwd: shop.path, reject: false, all: true });
    const read = (name: string) => readFile(join(shop.path, 'reports/latest/files', name), 'utf8');

    const first = await command('run', 'files', '--in-full', 'in-full.log');
    expect(first.exitCode, first.all).toBe(1);
    expect(first.all).not.toContain('nothing changed');
    const { checks } = JSON.parse(await read('report.json')) as Report;
    const compared = checks.filter(({ kind }) => kind === 'matches-production');
    expect(
      Object.fromEntries(
        compared.map((check) => [check.subject, check.result === 'fail' ? faultsOf(check) : check.result]),
      ),
    ).toEqual({
      manifest: 'pass',
      archive: 'pass',
      uploads: [
        like({ code: 'production-secret-file-missing', params: { path: 'uploads/signing.key' } }),
        like({
          code: 'file-hash-differs-from-production',
          params: { path: 'uploads/customers/…', files: 1 },
        }),
      ],
      themes: [
        like({ code: 'production-directory-missing', params: { path: 'themes/customers/…', files: 4 } }),
      ],
      shop_plugins: [
        like({
          code: 'production-mount-not-defined',
          subject: 'shop_plugins',
          params: { files: above(0), isBindMount: false },
        }),
      ],
    });
    const published =
      (await read('journal.jsonl')) +
      (await readFile(join(shop.path, 'reports/contents/files.json'), 'utf8'));
    for (const secret of ['globex', sha256('acme 1')]) expect(published).not.toContain(secret);
    expect(await readFile(join(shop.path, 'in-full.log'), 'utf8')).toContain('themes/customers/globex');

    const things = compared
      .flatMap(({ findings = [] }) => findings)
      .flatMap(({ accept }) => accept?.match(/accept files '?([^\s']+)/)?.[1] ?? []);
    const accepted = await command('accept', 'files', ...things, '--because', 'on purpose');
    expect(accepted.exitCode, accepted.all).toBe(0);
    const second = await command('run', 'files');
    expect(second.exitCode, second.all).toBe(0);
  },
);
