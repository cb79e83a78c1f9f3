// What `validate` says of good backups that look old or incomplete, and that its reasons name their causes.
import { lstat, mkdir, mkdtemp, readdir, rm, truncate, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { SQLITE } from '../../src/databases/sqlite/sqlite.ts';
import type { BackupPlan } from '../../src/drill/stored-plan.ts';
import { loadDrillFile } from '../../src/drill-kinds/backup-drill.ts';
import { compareListing, LIST } from '../../src/pipeline/restore/files.ts';
import { unpackCommand } from '../../src/pipeline/restore/unpack.ts';
import { openStore } from '../../src/sources/open.ts';
import { pickItem } from '../../src/sources/pick.ts';
import { findRemote } from '../../src/sources/rclone.ts';
import { describeError } from '../../src/support/errors.ts';
import { streamProgram } from '../../src/support/program/command.ts';
import { sqliteWith } from '../compose/support/projects.ts';
import { daysAgo } from '../own-backup/support/shop.ts';
import { needs } from '../support/needs.ts';
import { initRestic } from '../support/restic.ts';

let project: string;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-good-'));
});
afterEach(() => rm(project, { recursive: true }));

const at = (path: string): string => join(project, path);
const day = (ago: number): string => daysAgo(ago).toISOString().slice(0, 10);

async function write(path: string, content: string | Buffer = 'x', ago = 0): Promise<void> {
  await mkdir(dirname(at(path)), { recursive: true });
  await writeFile(at(path), content);
  await utimes(at(path), daysAgo(ago), daysAgo(ago));
}

const notes = { image: 'notes:1', volumes: ['notes:/data'] };

async function validate(fields: object, services: object = { notes }): Promise<string> {
  await write('notes.yml', stringify({ services, volumes: { notes: {} } }));
  const usual = { stack: { diary: '../notes.yml' }, from: { directory: '../bk' }, rpo: '26h' };
  await write('drills/own.drill.yml', stringify({ ...usual, ...fields }));
  try {
    const plan = (await loadDrillFile(at('drills/own.drill.yml'))).plan as BackupPlan;
    return ((await plan.check?.()) ?? [])
      .map(
        ({ state, subject, detail, fix = '' }) => `${state} ${plan.inOwnWords?.(subject)}: ${detail} ${fix}`,
      )
      .join('\n');
  } catch (error) {
    return describeError(error);
  }
}

async function backUp(): Promise<{ restic: string; env: string }> {
  await initRestic(at('repo'), 'tulip');
  await execa('restic', ['--no-cache', '--repo', at('repo'), 'backup', at('srv')], {
    env: { RESTIC_PASSWORD: 'tulip' },
  });
  await write('backup.env', 'RESTIC_PASSWORD=tulip\n');
  return { restic: at('repo'), env: at('backup.env') };
}

describe('an SQLite file to which nobody has written for days', needs('restic'), () => {
  const restore = (path: string) => ({ notes: { sqlite: path, at: '/data/notes.db' } });

  test('is as old as its snapshot; a copy that a job no longer renews is not', async () => {
    const file = await sqliteWith('notes', project);
    const live = ['data/notes.db', 'diary_notes/_data/notes.db', 'diary_notes/notes.db'];
    const copies = ['dumps/notes.db', 'sqlite/notes.db', 'data/nightly/notes.db', 'data/copy.db'];
    for (const path of [...live, ...copies]) await write(`srv/${path}`, file, 9);
    const from = await backUp();
    for (const path of live)
      expect(await validate({ from, restore: restore(at(`srv/${path}`)) })).toMatch(
        /ok restore\.notes: .* old, judging by the snapshot/,
      );
    for (const path of copies)
      expect(await validate({ from, restore: restore(at(`srv/${path}`)) })).toMatch(
        /missing restore\.notes: .* 9 d old/,
      );
  });

  test('is as old as the folder that restores its volume, whatever that is called', async () => {
    await write('srv/live/notes.db', await sqliteWith('notes', project), 9);
    const both = { ...restore(at('srv/live/notes.db')), diary_notes: { files: at('srv/live') } };
    expect(await validate({ from: await backUp(), restore: both })).toMatch(
      /ok restore\.notes: .* old, judging by the snapshot/,
    );
  });

  test('is as old as its -wal in a folder without a date, and that may be too old', async () => {
    await write('bk/notes.db', await sqliteWith('notes', project), 9);
    await write('bk/notes.db-wal', '', 0.5);
    expect(await validate({ restore: restore('/notes.db') })).toMatch(/ok restore\.notes: .* 12 h old/);
    await write('bk/notes.db-wal', '', 4);
    expect(await validate({ restore: restore('/notes.db') })).toMatch(/missing restore\.notes: .* 4 d old/);
  });

  test('has lost its last changes if its -shm is there, and its -wal is not', async () => {
    const beside = async (ending: string) => (ending === '-shm' ? Readable.from([]) : undefined);
    const stored = { kind: 'file', path: '/notes.db', stream: Readable.from([]), beside } as const;
    await expect(SQLITE.dumps.inVolume.put({} as never, stored)).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringContaining('but not the -wal file') as string,
    });
  });
});

test('a volume that is called like a service with an entry is advised under its full name', async () => {
  await write('bk/notes.db', await sqliteWith('notes', project));
  const said = await validate({ restore: { notes: { sqlite: '/notes.db', at: '/data/notes.db' } } });
  expect(said).toContain('Add `diary_notes: {');
  const restore = {
    notes: { sqlite: '/notes.db', at: '/data/notes.db' },
    diary_notes: { empty: 'only that' },
  };
  expect(await validate({ restore })).not.toContain('none for');
});

test.for([
  [1, / old, judging by its name(?! and)/],
  [5, /no backup from the last 26 h \(the RPO\)\. .* is [56](?:\.\d)? d old, judging by its name/],
] as const)(
  'a folder of %i days ago is not newer because its files were copied without their times',
  async ([ago, age]) => {
    for (const name of ['a', 'b']) await write(`bk/${day(ago)}/notes/${name}.txt`);
    expect(await validate({ restore: { notes: { files: '/*/notes' } } })).toMatch(age);
  },
);

test('a dump that is a message of Docker is shown as that', async () => {
  const message = 'OCI runtime exec failed: exec: "mysqldump": executable file not found in $PATH: unknown';
  await write('bk/db.sql.gz', gzipSync(`${message}\r\n`));
  const said = await validate(
    { restore: { db: { mariadb: '/db.sql.gz' } } },
    { db: { image: 'mariadb:11' } },
  );
  expect(said).toContain(`contains an error message instead of a dump (${message})`);
});

test('an image without its variable is named with file, line and variable', async () => {
  const project = { stack: undefined, compose: '../notes.yml' };
  expect(await validate(project, { db: { image: 'postgres:${PG_VERSION}' } })).toMatch(
    /notes\.yml, line 3: the image of db is "postgres:", because PG_VERSION has no value\n.*There is no \.env/,
  );
});

test('a folder beside the compose file is called as it is there', async () => {
  await write('bk/gitea/a');
  const said = await validate(
    { restore: { './gitea': { files: '/gitea' } } },
    { git: { image: 'gitea:1', volumes: ['./gitea:/data'] } },
  );
  expect(said).toContain('ok restore["./gitea"]: /gitea');
});

describe('restic', needs('restic'), () => {
  const open = async (from: { restic: string; env: string }) =>
    pickItem(await openStore(from, { base: project }), at('srv'), { now: new Date() });

  test('restores a named pipe through its tar, and nothing is missing', async () => {
    await write('srv/spool/a');
    await execa('mkfifo', [at('srv/spool/pickup')]);
    const item = await open(await backUp());
    await mkdir(at('out'));
    const [program = '', ...words] = unpackCommand(at('out'), await item.packed());
    await execa(program, words, { input: await item.open() });
    const differences = async () =>
      (await compareListing(streamProgram('find', [at('out'), ...LIST]), item.entries)).differences;
    expect(await differences()).toEqual([]);
    expect((await lstat(at('out/spool/pickup'))).isFIFO()).toBe(true);
    await rm(at('out/spool/a'));
    expect(await differences()).toMatchObject([{ listed: { path: 'spool/a' }, restored: undefined }]);
  });

  test('with a damaged pack is advised to be checked', async () => {
    await write('srv/a', 'text');
    const from = await backUp();
    const item = await open(from);
    for (const pack of await readdir(at('repo/data'), { recursive: true, withFileTypes: true }))
      if (pack.isFile()) await truncate(join(pack.parentPath, pack.name), 10);
    const readings = [Promise.resolve(item.restoreTo?.(at('out'))), finished((await item.open()).resume())];
    const failures = readings.map((reading) => reading.catch(describeError));
    for (const said of await Promise.all(failures)) {
      expect(said).toContain('`restic check --read-data`');
      expect(said).not.toMatch(/^ignoring/i);
    }
  });

  test('without a password in its env file says so', async () => {
    await write('srv/a');
    const from = await backUp();
    await write('backup.env', '');
    expect(await validate({ from, restore: { notes: { files: at('srv') } } })).toMatch(
      /restic got no password[^]*RESTIC_PASSWORD/,
    );
  });
});

test(
  'rclone asks a server behind ssh for the kind of key that known_hosts has',
  needs('ssh'),
  async ({ onTestFinished }) => {
    await execa('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', at('key')]);
    await execa('sh', ['-c', 'echo "[backup.example]:2222 $(cat key.pub)" >known_hosts'], { cwd: project });
    await write(
      'bin/ssh',
      `#!/bin/sh\nprintf '%s\\n' 'hostname backup.example' 'port 2222' 'userknownhostsfile ${at('known_hosts')}'\n`,
    );
    await execa('chmod', ['+x', at('bin/ssh')]);
    const { PATH } = process.env;
    onTestFinished(() => void (process.env['PATH'] = PATH));
    process.env['PATH'] = `${at('bin')}:${PATH}`;
    const remote = await findRemote('ssh://me@backup/', 'files', { env: {}, cwd: project });
    expect(remote?.tool.env['RCLONE_SFTP_HOST_KEY_ALGORITHMS']).toBe('ssh-ed25519');
  },
);
