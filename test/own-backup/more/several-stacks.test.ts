// A TypeScript drill that restores the stacks of two `stack()` calls: the built-in checks cover both.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { needs } from '../../support/needs.ts';
import { runDrills } from '../support/drills.ts';
import { dumpOfShop } from '../support/dump.ts';
import { COMPOSE, Shop } from '../support/shop.ts';

/** Both stacks have a `db` and `uploads`. The shop is restored first. */
const drillOf = (uploads: string): string => `
import { disasters, drill, stack, storedBackup } from 'swarm-drill';

const shop = await stack({ shop: '../deploy/shop.yml' });
const blog = await stack({ blog: '../deploy/shop.yml' });
const night = storedBackup({ restic: '../backup', env: '../ops/backup.env' });
const stored = (name: string, uploads: string) => ({
  databases: { db: night.dump(\`DATA/\${name}/dumps/shop-*.sql\`) },
  volumes: { uploads: night.files(\`DATA/\${uploads}/uploads\`) },
});

export default drill('two stacks', {
  topology: blog.topology,
  images: blog.images,
  objectives: {},
  async seed({ swarm }) {
    await shop.restoreInto(swarm, stored('shop', 'shop'));
    return blog.restoreInto(swarm, stored('blog', 'blog'));
  },
  baseline: ({ seeded }) => seeded.contents(),
  backup: async () => ({}),
  drift: ({ write }) => write(1),
  disaster: ({ swarm }) => disasters.removeVolumes(swarm, 'manager-1', 'blog_uploads'),
  async restore({ survivors }) {
    await shop.restoreInto(survivors, stored('shop', '${uploads}'));
    return blog.restoreInto(survivors, stored('blog', 'blog'));
  },
  verify: ({ restored, baseline }) => restored.checks(baseline),
});
`;

test('finds a damaged file in the stack that was restored first', needs('restic'), async () => {
  await using shop = await Shop.open();
  // The files of a database server are not checked for their format.
  const services = {
    db: { ...COMPOSE.services.db, volumes: ['db:/var/lib/postgresql/data'] },
    web: { image: 'python:3.13-slim', command: 'sleep infinity', init: true, volumes: ['uploads:/uploads'] },
  };
  await shop.write('deploy/shop.yml', stringify({ ...COMPOSE, services }));
  for (const name of ['shop', 'blog']) await shop.write(`srv/${name}/dumps/shop-1.sql`, dumpOfShop());
  for (const name of ['shop', 'blog']) await shop.write(`srv/${name}/uploads/notes.txt`, 'a note');
  for (const number of [1, 2, 3]) await shop.write(`srv/zeroed/uploads/${number}.pdf`, '\0'.repeat(8192));
  await shop.backUp();
  const write = async (name: string, uploads: string): Promise<string> => {
    await shop.write(`drills/${name}.drill.ts`, drillOf(uploads).replaceAll('DATA', shop.data));
    return join(shop.path, `drills/${name}.drill.ts`);
  };
  const { good, damaged } = await runDrills({
    good: await write('good', 'shop'),
    damaged: await write('damaged', 'zeroed'),
  });
  expect(good.verdict, good.reason).toBe('recovered');
  expect(good.checks.flatMap(({ kind, subject }) => (kind === 'has-all' ? subject : [])).toSorted()).toEqual([
    'blog_db',
    'blog_uploads',
    'shop_db',
    'shop_uploads',
  ]);
  expect(damaged.verdict, damaged.reason).not.toBe('recovered');
  expect(damaged.reason).toContain('shop_uploads');
});
