// MariaDB and MySQL, restored as files: their checker finds a damaged page that no expectation reads.
import { expect, test } from 'vitest';
import { mariadbImage, mysqlImage } from '../../../src/lab/image/recipes.ts';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { runDrills } from '../../own-backup/support/drills.ts';
import { Shop } from '../../own-backup/support/shop.ts';
import { makeBackups } from '../support/production.ts';
import { outcome, storeNight, writeStack } from '../support/project.ts';
import { expectVerdict, faultsOf } from '../../support/expected-finding.ts';

const SERVERS = [
  { name: 'mariadb', image: 'mariadb:11.8', base: mariadbImage },
  { name: 'mysql', image: 'mysql:8.4', base: mysqlImage },
];

async function drill(state: 'intact' | 'damaged', expectations: BackupDrillInput['expect']): Promise<Report> {
  await using shop = await Shop.open();
  await shop.write('deploy/password', 'unused');
  await shop.writeImages(...SERVERS.map(({ image, base }) => ({ names: [image], base })));
  for (const { name, base } of SERVERS)
    await storeNight(
      shop,
      await makeBackups(base, 'data-directory', { SERVER: `${name}d` }),
      `copies/${name}`,
      0,
    );
  const environment = { MYSQL_ROOT_PASSWORD: 'tulip-secret-5', MYSQL_DATABASE: 'shop' };
  const services = SERVERS.map(
    ({ name, image }) => [name, { image, environment, volumes: [`${name}-data:/var/lib/mysql`] }] as const,
  );
  await writeStack(shop, 'shop', Object.fromEntries(services));
  const file = await shop.writeDrill('shop', {
    from: { directory: '../copies' },
    unused: { '/*/*.tar.gz': 'the other drill restores it' },
    restore: Object.fromEntries(
      SERVERS.map(({ name }) => [`${name}-data`, { files: `/${name}/${state}-*.tar.gz` }]),
    ),
    expect: expectations,
  });
  return (await runDrills({ shop: file })).shop;
}

const integrityOf = ({ checks }: Report): Report['checks'] =>
  checks.filter(({ kind }) => kind === 'database-intact');

test('intact files pass', async () => {
  const report = await drill(
    'intact',
    SERVERS.map(({ name }) => ({ in: name, sql: 'select count(*) from customers', 'at-least': 1 })),
  );
  expect(integrityOf(report)).toMatchObject(SERVERS.map(() => ({ result: 'pass', compared: 2 })));
  expect(outcome(report)).toMatch(/^recovered/);
});

test('only the table with the damaged page is named', async () => {
  const report = await drill('damaged', []);
  expect(integrityOf(report).map(faultsOf)).toMatchObject(
    SERVERS.map(({ name }) => [{ subject: `${name}-data`, params: { table: 'orders' } }]),
  );
  // Which damage the checker reports depends on the server.
  const cause = expectVerdict(report, 'not-recovered', { params: { table: 'orders' } });
  expect(integrityOf(report).flatMap(faultsOf)).toContainEqual(cause);
});
