// What a drill of a backup job takes from this machine, and the mistakes that it names before any node starts.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { listFiles, tarOfFiles } from '../../src/pipeline/deploy/host-files.ts';
import { BackupDrill } from '../../src/project/drill-file/definition.ts';
import { readJobDrill } from '../../src/drill-kinds/backup-job/read-job.ts';
import { Journal } from '../../src/drill/journal.ts';
import { withTrace } from '../../src/support/trace.ts';
import { JobOutput } from '../../src/pipeline/backup/job/output.ts';
import { openSql } from '../../src/pipeline/seed/seed-sql.ts';
import { stack } from '../../src/drill-kinds/scenario/workload.ts';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'swarm-drill-job-'));
});
afterEach(() => rm(root, { recursive: true, force: true }));

async function write(files: Record<string, string | Buffer>): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(join(root, name)), { recursive: true });
    await writeFile(join(root, name), content);
  }
}

const git = (...args: string[]) =>
  execa('git', ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', ...args], { cwd: root });

async function read(fields: object, mounts: string[] = []) {
  const web = {
    image: 'shop:1',
    environment: { RESTIC_REPOSITORY: '/backups' },
    volumes: ['uploads:/uploads', `${root}/backups:/backups`, ...mounts],
  };
  await write({ 'deploy/shop.yml': stringify({ services: { web }, volumes: { uploads: {} } }) });
  const drill = BackupDrill.parse({
    stack: { shop: '../deploy/shop.yml' },
    backup: { in: 'web', command: '/backup.sh' },
    from: { directory: `${root}/backups` },
    restore: { uploads: { files: '/uploads' } },
    ...fields,
  });
  return readJobDrill(join(root, 'drills/shop.drill.yml'), drill);
}

/** Returns the archive that the nodes get. */
async function copied(mounts: string[]): Promise<string> {
  const { ofProject } = await read({}, mounts);
  return text(tarOfFiles((await Promise.all(ofProject.map(listFiles))).flat()));
}

test('uses the working tree, without ignored files and without real backups', async () => {
  await write({ 'ops/backup.sh': 'COMMITTED', '.gitignore': '*.key\n' });
  await git('init');
  await git('add', '.');
  await git('commit', '-m', 'Add the job');
  await write({ 'ops/backup.sh': 'EDITED', 'ops/new.sh': 'UNTRACKED', 'ops/real.key': 'IGNORED' });
  await write({ 'backups/last-night.sql': 'PRODUCTION' });
  const archive = await copied(['..:/project:ro']);
  expect(archive.match(/COMMITTED|EDITED|UNTRACKED|IGNORED|PRODUCTION/g)).toEqual(['EDITED', 'UNTRACKED']);
});

test('without git, copies a mounted script, and no writable directory', async () => {
  await write({ 'ops/backup.sh': 'SCRIPT', 'data/customers.csv': 'PRODUCTION' });
  const archive = await copied(['../ops/backup.sh:/backup.sh', '../data:/data']);
  expect(archive.match(/SCRIPT|PRODUCTION/g)).toEqual(['SCRIPT']);
});

test.for([
  [{ files: '../missing', into: 'uploads' }, '../missing does not exist'],
  [{ files: '../deploy', into: 'upload/a' }, 'no stack has a volume named "upload"'],
  [{ files: '../deploy', into: 'uploads/../../etc' }, 'leads outside the volume or bind mount "uploads"'],
  [{ sql: '../deploy/shop.yml', in: 'web' }, 'web is not a Postgres, MariaDB or MySQL server'],
  [{ command: 'true', in: 'wbe' }, 'no stack has a service named "wbe"'],
] as const)('refuses the seed step %j', async ([step, message]) => {
  await expect(read({ seed: [step] })).rejects.toThrow(message);
});

test.for([
  ['#!/bin/sh\r\ntar -cf a.tar .\r\n', 'Windows line endings'],
  ['\uFEFF#!/bin/sh\ntar -cf a.tar .\n', 'a byte order mark'],
] as const)('refuses the script %j', async ([script, cause]) => {
  await write({ 'backup.sh': script });
  await expect(read({ backup: { run: '../backup.sh' } })).rejects.toThrow(cause);
});

test('does not take an application with a backup variable for a sidecar', async () => {
  expect((await read({})).read.stacks[0]?.services).toMatchObject([{ name: 'web', backsUp: undefined }]);
});

test('hides the passwords that a failing job traces', () => {
  const output = new JobOutput('the job');
  output.set(
    'manager-1',
    "+ PGPASSWORD=s3cret AWS_SECRET_ACCESS_KEY='/a b' dump --password=x1 --table=orders",
  );
  expect(output.failure('failed').output).toBe(
    '+ PGPASSWORD=… AWS_SECRET_ACCESS_KEY=… dump --password=… --table=…',
  );
});

test('keeps the output of a job that exits with code 0, with its errors and without passwords', async () => {
  const output = new JobOutput('the job');
  const error = 'pg_dump: error: password authentication failed';
  output.set('manager-1', `+ PGPASSWORD=s3cret pg_dump\n${error}\n${error}\n0 errors\n`);
  using journal = new Journal(root);
  await withTrace(journal, new AbortController().signal, async () => output.requireSuccess(0));
  expect(journal.readEvents()).toMatchObject([
    {
      event: 'job-output',
      of: 'the job',
      output: `+ PGPASSWORD=… pg_dump\n${error}\n${error}\n0 errors`,
      errors: [error],
    },
  ]);
});

test('a TypeScript drill separates pinned services only with `nodes`', async () => {
  const on = (host: string) => ({
    image: 'postgres:17',
    deploy: { placement: { constraints: [`node.hostname == ${host}`] } },
  });
  await write({ 'shop.yml': stringify({ services: { one: on('a'), two: on('b') } }) });
  const files = { shop: join(root, 'shop.yml') };
  expect((await stack(files)).topology).toEqual({ managers: 1, workers: 0 });
  const spread = await stack(files, { nodes: { managers: 1, workers: 0 } });
  expect(spread.topology).toEqual({ managers: 1, workers: 1 });
});

const SQL = "INSERT INTO cities VALUES ('Köln');\r\n";

test.for([
  ['UTF-8', Buffer.from(SQL)],
  ['UTF-8 with a byte order mark', Buffer.from(`\uFEFF${SQL}`)],
  ['UTF-16', Buffer.from(`\uFEFF${SQL}`, 'utf16le')],
  ['gzip', gzipSync(SQL)],
] as const)('reads SQL fixtures in %s', async ([, bytes]) => {
  await write({ 'seed.sql': bytes });
  const chunks = (await (await openSql(join(root, 'seed.sql'))).toArray()) as Buffer[];
  expect(Buffer.concat(chunks)).toEqual(Buffer.from(SQL));
});
