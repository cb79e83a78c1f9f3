// The comparison of a backup job drill, on real servers and with their own dump programs.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runCheck } from '../../src/drill/run-check.ts';
import type { Session } from '../../src/pipeline/deploy/session.ts';
import { findTargets } from '../../src/project/drill-file/targets.ts';
import { baselineChecks } from '../../src/pipeline/verify/baseline/job/checks.ts';
import { findDataSet } from '../../src/pipeline/verify/baseline/job/data-set.ts';
import { writeMarker } from '../../src/pipeline/verify/baseline/job/markers.ts';
import { readSnapshot } from '../../src/pipeline/verify/baseline/job/snapshot.ts';
import { LocalDatabase, type LocalKind } from '../support/local-database.ts';
import { needs } from '../support/needs.ts';
import { readFiles } from '../unit/project/compose/files.ts';

const TABLES = `CREATE TABLE orders (id serial PRIMARY KEY, t varchar(9) DEFAULT 'a' CHECK (t IN ('a', 'b')), price float, details json);
  INSERT INTO orders (price, details) VALUES (1.0 / 3, '{"a": 1}'), (NULL, NULL);
  CREATE TABLE tags (name text); INSERT INTO tags VALUES ('x'), ('x');
  CREATE VIEW recent AS SELECT * FROM orders WHERE t IN ('a', 'b'); CREATE SEQUENCE invoices;`;

const SERVERS = {
  postgres: {
    need: 'Postgres',
    entry: { postgres: '/shop.sql' },
    client: ['psql', '-v', 'ON_ERROR_STOP=1'],
    system: 'postgres',
    seed: `CREATE ROLE app LOGIN; CREATE SCHEMA app AUTHORIZATION app; SET ROLE app; ${TABLES} SELECT nextval('invoices'); CREATE TABLE "it's 100%" ("a b" int PRIMARY KEY);`,
    dump: ['pg_dump', '-U', 'app', '-n', 'app'],
    exclude: '--exclude-table=tags',
    useSchema: 'SET search_path = app;',
  },
  mariadb: {
    need: 'MariaDB',
    entry: { mariadb: '/shop.sql' },
    client: ['mariadb'],
    system: 'mysql',
    seed: `${TABLES} SELECT nextval(invoices); CREATE TABLE \`it's 100%\` (\`a b\` int PRIMARY KEY);`,
    dump: ['mariadb-dump'],
    exclude: '--ignore-table=shop.tags',
    useSchema: '',
  },
} as const;

for (const kind of Object.keys(SERVERS) as LocalKind[]) {
  const { need, entry, client, system, seed, dump, exclude, useSchema } = SERVERS[kind];
  test(
    `accepts a complete ${need} dump, and names what others lack`,
    { ...needs('root', 'unshare', need), timeout: 120_000 },
    async () => {
      const directory = await mkdtemp(join(tmpdir(), 'swarm-drill-baseline-'));
      onTestFinished(() => rm(directory, { recursive: true }));
      await using server = await LocalDatabase.start(kind);
      const run = (argv: readonly string[], input = ''): string => {
        const { status, stdout, stderr } = server.byHand(argv, input);
        expect(status, stderr).toBe(0);
        return String(stdout);
      };
      run([...client, 'shop'], `CREATE DATABASE stats; ${seed}`);
      const stacks = [await readFiles({ 'shop.yml': JSON.stringify({ services: { db: { image: kind } } }) })];
      const swarm = Object.assign(server.service.swarm, { nodes: [] });
      const session = { stacks, swarm, leftOut: new Set() } as unknown as Session;
      const targets = findTargets({ restore: { db: entry }, from: { directory } }, stacks);
      const data = await findDataSet(session, { targets, storagePaths: [] });
      await writeMarker(session, data, 'first');
      const before = await readSnapshot(session, data);
      const [complete, partial] = [run([...dump, 'shop']), run([...dump, exclude, 'shop'])];
      await writeMarker(session, data, 'late');
      const restore = async (sql: string): Promise<string[]> => {
        run([...client, system], 'DROP DATABASE shop; CREATE DATABASE shop;');
        run([...client, 'shop'], sql);
        const restored = await readSnapshot(session, data);
        const checks = baselineChecks({
          data,
          before,
          after: before,
          restored,
          marker: 'first',
          hasStarted: false,
        });
        expect(checks[0]?.ruleFiles).toContain('pipeline/verify/baseline/job/rewrites/');
        const results = await Promise.all(checks.map((check) => runCheck(check)));
        return results
          .flatMap(({ result, detail, differences }) => (result === 'fail' ? differences : detail))
          .map((text) => text.replace(/\. .*/, ''));
      };

      expect(await restore(complete)).toEqual([
        '4 rows and the marker restored unchanged',
        '0 rows and the marker restored unchanged',
      ]);
      const changes =
        "UPDATE orders SET t = 'b' WHERE id = 1; DROP VIEW recent; ALTER SEQUENCE invoices RESTART;";
      expect(await restore(`${partial}\nDROP DATABASE stats; ${useSchema} ${changes}`)).toEqual([
        expect.stringMatching(/^table (app\.)?tags \(2 rows\) of database shop was not restored/),
        expect.stringMatching(/changed 1 of 2 rows of table (app\.)?orders/),
        expect.stringMatching(/^view (app\.)?recent /),
        expect.stringMatching(/invoices in database shop is lower/),
        'database stats was not restored',
      ]);
      expect((await restore(''))[0]).toMatch(/^database shop was not restored \(tables: .*orders/);
    },
  );
}
