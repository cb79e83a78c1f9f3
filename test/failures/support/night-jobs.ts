// Small Compose projects whose backup script runs on the host, each drilled over several nights.
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { Verdict } from '../../../src/drill/verdict/verdict.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { drillAll, projectsDirectory, type Run } from '../../backup-jobs/real/support/drill.ts';
import { reasonsOf } from '../../support/findings.ts';
import { ROOT } from '../../support/program.ts';

type Fields = Record<string, unknown>;

const LOANS = `create table loans (id integer primary key, title text);
insert into loans values ${Array.from({ length: 50 }, (_, id) => `(${id}, 'book ${id}')`).join(', ')};`;
const IDLE = { image: 'python:3.13-slim', command: 'sleep infinity', init: true };
const SQLITE = `import sqlite3; sqlite3.connect('/data/lib.db').executescript("""${LOANS}""")`;

/** Each is one service with one volume. */
const APPLICATIONS = {
  postgres: (name: string, volume: string) => ({
    service: {
      image: 'postgres:17',
      environment: { POSTGRES_USER: 'lib', POSTGRES_PASSWORD: 'made-up' },
      volumes: [`${volume}:/var/lib/postgresql/data`],
    },
    seed: { in: name, sql: '../loans.sql' },
  }),
  mariadb: (name: string, volume: string) => ({
    service: {
      image: 'mariadb:11.8',
      environment: { MARIADB_ALLOW_EMPTY_ROOT_PASSWORD: 'yes', MARIADB_DATABASE: 'lib' },
      volumes: [`${volume}:/var/lib/mysql`],
    },
    seed: { in: name, sql: '../loans.sql' },
  }),
  sqlite: (name: string, volume: string) => ({
    service: { ...IDLE, volumes: [`${volume}:/data`] },
    seed: { in: name, command: ['python3', '-c', SQLITE] },
  }),
  files: (_name: string, volume: string) => ({
    service: { ...IDLE, volumes: [`${volume}:/data`] },
    seed: { files: '../files', into: volume },
  }),
};

type Kind = keyof typeof APPLICATIONS;

/** What every script begins with. `use <service>` points `app`, `$data` and `$out` to one of several services. */
const PREAMBLE = `#!/bin/bash
export RESTIC_PASSWORD=made-up BORG_PASSPHRASE=made-up
export RCLONE_S3_PROVIDER=Other RCLONE_S3_ENDPOINT=https://s3.example RCLONE_S3_ACCESS_KEY_ID=a RCLONE_S3_SECRET_ACCESS_KEY=b
service=app data=/var/lib/docker/volumes/lib_data/_data out=/mnt/nas today=$(date +%F)
use() { service=$1 data=/var/lib/docker/volumes/lib_$1_data/_data out=/mnt/nas/$1; }
app() { docker exec lib-$service-1 "$@"; }
`;

export interface NightJob {
  /** The service `app` with the volume `data`, or several services by name, each with the volume `<name>_data`. */
  readonly of: Kind | Readonly<Record<string, Kind>>;
  readonly script: string;
  /** Fields of the drill. With one service, the default of `from` is the directory /mnt/nas. */
  readonly fields: Fields;
  /** By failure: the verdict, or the code of the finding that makes it red. */
  readonly expected: Readonly<Record<string, string | readonly [Verdict, string]>>;
  /** Options of `backupDrill`, as code. The drill is then written in TypeScript. */
  readonly code?: string;
  readonly more?: (report: Report) => void | Promise<void>;
}

/** Call it at the top of a test file. `ONLY` selects jobs by a regular expression. */
export async function testNightJobs(all: Readonly<Record<string, NightJob>>): Promise<void> {
  const directory = await projectsDirectory();
  const jobs = Object.entries(all).filter(([name]) => new RegExp(process.env['ONLY'] ?? '').test(name));
  let run: Run;
  beforeAll(async () => {
    await mkdir(join(directory, 'node_modules'));
    await symlink(ROOT, join(directory, 'node_modules/swarm-drill'));
    await writeFile(join(directory, 'package.json'), '{ "type": "module" }');
    run = await drillAll(
      directory,
      await Promise.all(jobs.map(([name, job]) => write(directory, name, job))),
    );
    if (process.env['ONLY']) console.log(run.output);
  }, 3_600_000);
  for (const [name, { expected, more }] of jobs)
    for (const [failure, outcome] of Object.entries(expected)) {
      const [verdict, code] =
        typeof outcome !== 'string'
          ? outcome
          : outcome === 'recovered'
            ? [outcome]
            : ['not-recovered', outcome];
      test(`${name} is ${verdict} after ${failure}`, async () => {
        const report = await run.readReport(failure === 'total-loss' ? name : `${name}.${failure}`);
        expect(report.verdict, report.reason).toBe(verdict);
        if (code) expect(reasonsOf(report).find(({ is }) => is !== 'remark')?.code, report.reason).toBe(code);
        await more?.(report);
      });
    }
}

async function write(parent: string, name: string, { of, script, fields, expected, code }: NightJob) {
  const path = join(parent, name);
  const isSingle = typeof of === 'string';
  const parts = Object.entries<Kind>(isSingle ? { app: of } : of).map(([key, kind]) => {
    const volume = isSingle ? 'data' : `${key}_data`;
    return { key, volume, ...APPLICATIONS[kind](key, volume) };
  });
  const drill = {
    compose: '../compose.yml',
    seed: parts.map(({ seed }) => seed),
    backup: { run: '../backup.sh' },
    ...(isSingle && { from: { directory: '/mnt/nas' } }),
    ...(code === undefined && { disaster: Object.keys(expected) }),
    ...fields,
  };
  const drillFile = `drills/${name}.drill.${code === undefined ? 'yml' : 'ts'}`;
  const files = {
    'compose.yml': stringify({
      name: 'lib',
      services: Object.fromEntries(parts.map(({ key, service }) => [key, { ...service, restart: 'always' }])),
      volumes: Object.fromEntries(parts.map(({ volume }) => [volume, {}])),
    }),
    'loans.sql': LOANS,
    'files/notes.txt': 'notes',
    [`files/by-day/${new Date().toISOString().slice(0, 10)}/letter.txt`]: 'letter',
    'backup.sh': `${PREAMBLE}${script}\n`,
    'test.env': 'RESTIC_PASSWORD=made-up\nBORG_PASSPHRASE=made-up\n',
    [drillFile]:
      code === undefined
        ? stringify(drill)
        : `import { backupDrill } from 'swarm-drill';\nexport default backupDrill({ ${JSON.stringify(drill).slice(1, -1)}, ${code} });\n`,
  };
  for (const [file, text] of Object.entries(files)) {
    await mkdir(dirname(join(path, file)), { recursive: true });
    await writeFile(join(path, file), text);
  }
  return { name, path, drillFile: join(path, drillFile) };
}
