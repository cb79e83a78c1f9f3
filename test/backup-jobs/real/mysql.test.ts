// The conformance suite has only MariaDB, and MySQL prints its definitions in other ways.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { reasonsOf } from '../../support/findings.ts';
import { createJobProject } from '../../support/job-project.ts';
import { MAIN } from '../../support/program.ts';

const { home, write } = await createJobProject();

const SEED = `
  CREATE TABLE orders (
    id int AUTO_INCREMENT PRIMARY KEY, status varchar(20) DEFAULT 'new', details json, rate double, size int DEFAULT (1 + 1),
    label varchar(30) AS (concat(status, 'é')) STORED, next int AS (rate + 1) VIRTUAL,
    CHECK (status IN ('new', 'paid')), KEY by_status ((lower(status)))
  );
  INSERT INTO orders (details, rate) VALUES ('{"b": 1, "a": [1.50]}', 1 / 3), (NULL, 1e-7);
  CREATE TABLE tags (name text CHARACTER SET latin1, order_id int, FOREIGN KEY (order_id) REFERENCES orders (id));
  INSERT INTO tags VALUES ('a', 1), ('a', 1);
  CREATE VIEW recent AS SELECT *, 'x' AS kind FROM orders WHERE status IN ('new', 'paid');
  CREATE TRIGGER shop.lower_name BEFORE INSERT ON shop.tags FOR EACH ROW SET new.name = lower(new.name);
  CREATE FUNCTION one() RETURNS int DETERMINISTIC RETURN /* always */ 1;
  CREATE EVENT tidy ON SCHEDULE EVERY 1 DAY DISABLE DO SELECT 1;`;

const DRILLS = {
  whole: { options: '--routines --events' },
  plain: { options: '' },
  declared: { options: '', loses: ['schema'] },
};

test('a dump of MySQL passes with its routines, fails without, and passes again with `loses`', async () => {
  const environment = {
    MYSQL_ROOT_PASSWORD: 'made-up',
    MYSQL_DATABASE: 'shop',
    MYSQL_USER: 'web',
    MYSQL_PASSWORD: 'also-made-up',
  };
  const db = { image: 'mysql:9', environment, volumes: ['db:/var/lib/mysql', '/srv/backups:/out'] };
  await write('compose.yml', { name: 'shop', services: { db }, volumes: { db: {} } });
  await write('seed.sql', SEED);
  for (const [name, { options, ...fields }] of Object.entries(DRILLS))
    await write(`drills/${name}.drill.yml`, {
      compose: '../compose.yml',
      seed: [{ in: 'db', sql: '../seed.sql' }],
      backup: {
        in: 'db',
        command: `MYSQL_PWD=$MYSQL_ROOT_PASSWORD mysqldump -uroot ${options} shop >/out/shop.sql`,
      },
      from: { directory: '/srv/backups' },
      restore: { db: { mariadb: '/shop.sql' } },
      nights: 1,
      ...fields,
    });

  const { all } = await execa(process.execPath, [MAIN, 'run'], { cwd: home, reject: false, all: true });

  const [whole, plain, declared] = await Promise.all(
    Object.keys(DRILLS).map(async (name) => {
      const report = JSON.parse(
        await readFile(join(home, 'reports/latest', name, 'report.json'), 'utf8'),
      ) as Report;
      const moments = report.checks.filter(({ kind }) => kind === 'one-moment');
      expect(moments, all).toMatchObject([{ result: 'pass' }]);
      return report.checks.find(({ kind }) => kind === 'baseline-rows');
    }),
  );
  expect(whole, all).toMatchObject({ result: 'pass', excluded: [] });
  expect(reasonsOf(whole)).toEqual([]);
  expect(reasonsOf(plain)).toMatchObject([
    { code: 'definition-missing', params: { name: 'event tidy' } },
    { code: 'definition-missing', params: { name: 'function one' } },
  ]);
  expect(declared).toMatchObject({ result: 'pass', excluded: [{ count: 2 }] });
});
