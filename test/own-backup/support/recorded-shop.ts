// A project with Postgres and several volumes, whose backup job writes dumps and a manifest.
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { ServerRecord } from '../../../src/pipeline/verify/production/manifest/format.ts';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { writeManifestOf } from '../../support/manifest-of.ts';
import { MAIN } from '../../support/program.ts';
import { dumpEnd, dumpHead } from './dump.ts';
import { migratingService } from './migrating-service.ts';
import { COMPOSE, daysAgo, Shop } from './shop.ts';
import type { CheckResult } from '../../../src/model/check.ts';

/** The application's database. The server's image creates another one, `shop`. */
export const DATABASE = 'shop_production';
const IMAGE = 'registry.example.com/shop/web:1';
const COLUMNS = '(name text, created_at timestamptz)';

export type Rows = readonly { readonly name: string; readonly at: Date }[];
export type Tables = Readonly<Record<string, Rows>>;

/** One row a day, until an hour ago. */
export const dailyRows = (length: number, name: (index: number) => string): Rows =>
  Array.from({ length }, (_, index) => ({ name: name(index), at: daysAgo(length - index - 23 / 24) }));

export function dumpOf(tables: Tables): string {
  const statements = Object.entries(tables).flatMap(([table, rows]) => [
    `CREATE TABLE public.${table} ${COLUMNS};`,
    `COPY public.${table} (name, created_at) FROM stdin;`,
    ...rows.map(({ name, at }) => `${name}\t${at.toISOString()}`),
    '\\.',
  ]);
  return dumpHead + statements.join('\n') + dumpEnd;
}

export const serverRecord = (service: string, name: string, tables: Tables): ServerRecord => ({
  record: 'server',
  project: 'shop',
  service,
  product: 'Postgres',
  countedAt: new Date().toISOString(),
  databases: [
    {
      name,
      tables: Object.entries(tables).map(([table, { length }]) => ({
        name: `public.${table}`,
        rows: length,
      })),
    },
  ],
});

/** Its full-text index covers only the published notes. */
export const SEARCH_DATABASE = `
CREATE TABLE notes (body, published); INSERT INTO notes VALUES ('tulip', 1), ('draft', 0);
CREATE TABLE tags (name); INSERT INTO tags VALUES ('red');
CREATE VIRTUAL TABLE search USING fts4(body, content=notes);
INSERT INTO search (docid, body) SELECT rowid, body FROM notes WHERE published;`;

/** Each volume is the directory `srv/<volume>`, and each server has the dump `srv/dumps/<server>.sql`. */
export async function openRecordedShop(volumes: readonly string[], servers: readonly string[]) {
  const shop = await Shop.open();
  const byName = <T>(names: readonly string[], value: (name: string) => T) =>
    Object.fromEntries(names.map((name) => [name, value(name)]));
  const services = {
    ...byName(servers, (name) => ({ ...COMPOSE.services.db, volumes: [`${name}:/var/lib/postgresql/data`] })),
    migrate: migratingService(DATABASE, `media ${COLUMNS}`),
    web: {
      image: IMAGE,
      command: ['sleep', 'infinity'],
      init: true,
      volumes: volumes.map((name) => `${name}:/${name}`),
    },
  };
  await shop.write(
    'deploy/shop.yml',
    stringify({ ...COMPOSE, services, volumes: byName([...servers, ...volumes], () => ({})) }),
  );
  await shop.writeImages({ names: [IMAGE], base: toolsRecipe });
  const at = (path: string): string => join(shop.data, path);
  const program = (...args: string[]) =>
    execa(process.execPath, [MAIN, ...args], { cwd: shop.path, reject: false, stdin: 'ignore', all: true });
  return {
    shop,
    at,
    program,
    async writeFiles(directory: string, rows: Rows): Promise<void> {
      for (const row of rows)
        await shop.write(`srv/${directory}/${row.name}`, `the text of ${row.name}`, row.at);
    },
    async removeFiles(directory: string, rows: Rows): Promise<void> {
      for (const { name } of rows) await rm(at(`${directory}/${name}`));
    },
    writeManifest: (...records: ServerRecord[]) =>
      writeManifestOf(at('dumps/manifest.json.gz'), byName(volumes, at), records),
    restic: (...args: string[]) =>
      execa('restic', ['--no-cache', '--repo', join(shop.path, 'backup'), ...args], {
        env: { RESTIC_PASSWORD: 'backup-secret' },
      }),
    /** Each drill has the history of those before it. */
    async drill({ restore, ...fields }: Partial<BackupDrillInput>): Promise<Report> {
      const file = await shop.writeDrill('nightly', {
        restore: {
          ...byName(servers, (name) => ({ postgres: at(`dumps/${name}.sql`) })),
          ...byName(volumes, (name) => ({ files: at(name) })),
          ...restore,
        },
        ...fields,
      });
      const reports = join(shop.path, 'reports');
      const { exitCode = Infinity, all } = await program('run', file, '--no-check', '--reports', reports);
      if (exitCode > 2) throw new Error(all);
      const run = (await readdir(reports)).sort().findLast((name) => /^\d{4}-/.test(name)) ?? '';
      return JSON.parse(await readFile(join(reports, run, 'nightly/report.json'), 'utf8')) as Report;
    },
  };
}

export type RecordedShop = Awaited<ReturnType<typeof openRecordedShop>>;

export function checkOf({ checks, reason }: Report, kind: string, subject?: string): CheckResult {
  const check = checks.find((one) => one.kind === kind && one.subject === subject);
  if (!check) throw new Error(`the drill has no such check, and ended with: ${reason}`);
  return check;
}

/** Returns the result of a check, followed by all that it says. */
export function outcomeOf(report: Report, kind: string, subject?: string): string {
  const { result, detail, findings = [], comparison } = checkOf(report, kind, subject);
  const changes = comparison?.changes.map(({ text }) => text) ?? [];
  return `${result}: ${[detail, ...findings.map(({ text }) => text), ...changes].join('; ')}`;
}
