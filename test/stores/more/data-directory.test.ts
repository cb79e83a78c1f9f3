// MariaDB and MySQL, restored as files: their checker finds a damaged page that no expectation reads.
import { beforeAll, expect, test } from 'vitest';
import { mariadbImage, mysqlImage } from '../../../src/lab/image/recipes.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { objectionsOf, runDrills } from '../../own-backup/support/drills.ts';
import { Shop } from '../../own-backup/support/shop.ts';
import { makeBackups } from '../support/production.ts';
import { storeNight, writeStack } from '../support/project.ts';
import { expectVerdict, faultsOf } from '../../support/expected-finding.ts';

const SERVERS = [
  { name: 'mariadb', image: 'mariadb:11.8', base: mariadbImage },
  { name: 'mysql', image: 'mysql:8.4', base: mysqlImage },
];

/** Each is a service of the drill. */
const COPIES = ['intact', 'damaged'].flatMap((state) =>
  SERVERS.map(({ name, image }) => ({
    service: `${state}-${name}`,
    image,
    files: `/${name}/${state}-*.tar.gz`,
  })),
);

let report: Report;
beforeAll(async () => {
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
  const services = COPIES.map(
    ({ service, image }) =>
      [service, { image, environment, volumes: [`${service}-data:/var/lib/mysql`] }] as const,
  );
  await writeStack(shop, 'shop', Object.fromEntries(services));
  const file = await shop.writeDrill('shop', {
    from: { directory: '../copies' },
    restore: Object.fromEntries(COPIES.map(({ service, files }) => [`${service}-data`, { files }])),
    expect: [],
  });
  ({ shop: report } = await runDrills({ shop: file }));
});

const integrityOf = (state: string): Report['checks'] =>
  report.checks.filter(({ kind, subject }) => kind === 'database-intact' && subject?.startsWith(state));

test('intact files pass', () => {
  expect(integrityOf('intact')).toMatchObject(SERVERS.map(() => ({ result: 'pass', compared: 2 })));
  expect(objectionsOf(report).filter(({ subject }) => subject?.startsWith('intact'))).toEqual([]);
});

test('only the table with the damaged page is named', () => {
  expect(integrityOf('damaged').map(faultsOf)).toMatchObject(
    SERVERS.map(({ name }) => [{ subject: `damaged-${name}-data`, params: { table: 'orders' } }]),
  );
  // Which damage the checker reports depends on the server.
  const cause = expectVerdict(report, 'not-recovered', { params: { table: 'orders' } });
  expect(integrityOf('damaged').flatMap(faultsOf)).toContainEqual(cause);
});
