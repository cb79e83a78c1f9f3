// Which files of a project would be lost with its machine, with real git, restic and tar.
import { execa } from 'execa';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { loadDrillFile } from '../../src/drill-kinds/backup-drill.ts';
import type { BackupPlan } from '../../src/drill/stored-plan.ts';
import { filesSurvive } from '../../src/pipeline/verify/checks/files-survive.ts';
import type { FoundBackup } from '../../src/restorer/found-backup.ts';
import { findingOf, reasonsOf } from '../support/findings.ts';
import { needs } from '../support/needs.ts';
import { MAIN } from '../support/program.ts';
import { initRestic } from '../support/restic.ts';

const ENV = 'TZ=UTC\nAPP_KEY=tulip-of-the-rows\n';
/** What the check sees if `.env` is in no backup. */
const lost = (code = 'file-copy-missing', params = {}) => ({
  result: 'unproven',
  reasons: [{ code, is: 'doubt', subject: '../.env', params: { hasSecrets: true, ...params } }],
});
const web = { image: 'notes:1', env_file: '.env', volumes: ['pages:/data'] };

let home: string;
const sh = (script: string) => execa('sh', ['-ec', script], { cwd: home });
const commit = (files: string) =>
  sh(`cd notes; git init -q; git add ${files}; git -c user.name=a -c user.email=a@example.org commit -qm a`);

async function write(path: string, content: string | Buffer): Promise<void> {
  await mkdir(dirname(join(home, path)), { recursive: true });
  await writeFile(join(home, path), content);
}

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-copies-'));
  await write('notes/stack.yml', stringify({ services: { web }, volumes: { pages: {} } }));
  await write('notes/.env', ENV);
  await write('bk/2026-01-02/pages/a', 'a page');
});
afterEach(() => rm(home, { recursive: true }));

async function planOf(fields: object = {}): Promise<BackupPlan<FoundBackup>> {
  const usual = {
    stack: { notes: '../stack.yml' },
    from: { directory: '../../bk' },
    restore: { pages: { files: '/2*/pages' } },
  };
  await write('notes/drills/notes.drill.yml', stringify({ ...usual, ...fields }));
  return (await loadDrillFile(join(home, 'notes/drills/notes.drill.yml'))).plan as never;
}

/** Returns what the check of a drill sees. Only a check that passes has a `detail`. */
async function check(fields: object = {}) {
  const { findCopies = async () => [] } = await (await planOf(fields)).find({ at: undefined });
  const seen = await filesSurvive(findCopies).observe();
  expect(JSON.stringify(seen)).not.toContain('tulip');
  const reasons = reasonsOf(seen);
  if ('unproven' in seen) return { result: seen.isOpen ? 'not checked' : 'unproven', reasons };
  return { result: 'pass', detail: seen.detail, reasons };
}

const remarkOn = (subject: string, code: string, params: object): unknown =>
  expect.objectContaining({ code, subject, is: 'remark', params: expect.objectContaining(params) });

test('a file with secrets and no copy leaves the drill unproven, and the printed line has to be filled in', async () => {
  const line = 'copies: { ../.env: <where a copy is> }';
  expect(await check()).toMatchObject(lost());
  expect(await (await planOf()).check?.()).toContainEqual(
    expect.objectContaining({ subject: 'copies', state: 'unproven', fix: expect.stringContaining(line) }),
  );
  await expect(check({ copies: { '../.env': '<where a copy is>' } })).rejects.toThrow(
    /the location of a copy/,
  );
  const stated = await check({ copies: { '../.env': 'in the safe' } });
  expect(stated.result).toBe('not checked');
  expect(findingOf(stated, 'file-copies-unverifiable').params).toEqual({ files: [{ name: '../.env' }] });
});

test.for([
  ['DATABASE_URL=postgres://app:tulip@db/app', 'unproven'],
  ['HASH_SALT=tulip', 'unproven'],
  ['MASTER=8f14e45fceea167a5a36dedd4bea2543', 'unproven'],
  [
    'TZ=UTC\nDB_PASSWORD_FILE=/run/secrets/db\nUSE_TOKEN=true\nSMTP_PASSWORD=\n# OLD_KEY=tulip',
    'not checked',
  ],
  ['RESTIC_PASSWORD=tulip', 'not checked'],
] as const)('without a copy, %j is named, and the result is: %s', async ([text, result]) => {
  await write('notes/.env', text);
  const seen = await check();
  expect(seen.result).toBe(result);
  if (result === 'unproven') expect(seen).toMatchObject(lost());
  else {
    expect(seen.reasons[0]?.code).toBe('no-secret-files');
    expect(seen.reasons).toContainEqual(remarkOn('../.env', 'file-copy-missing', { hasSecrets: false }));
  }
});

test('secrets and configs count, but not those of a service that is left out, nor what opens the store', async () => {
  const services = {
    web: { ...web, secrets: ['seal'], configs: ['plain', 'app'] },
    job: { image: 'job:1', secrets: ['job'] },
  };
  const secrets = { seal: { file: './seal' }, job: { file: './job' } };
  const configs = { plain: { file: './plain' }, app: { file: './app' } };
  await write('notes/stack.yml', stringify({ services, secrets, configs, volumes: { pages: {} } }));
  await sh(
    'cd notes; echo tulip | tee seal job; echo "ssl_key = /etc/ssl/key.pem" >plain; echo "SECRET_KEY = tulip-tulip" >app',
  );
  const { reasons } = await check({
    'leave-out': { job: 'makes backups' },
    from: { directory: '../../bk', env: '../.env' },
  });
  expect(reasons.filter(({ params }) => params['hasSecrets']).map(({ subject }) => subject)).toEqual([
    '../seal',
    '../app',
  ]);
});

describe('the backup', () => {
  test.for(['2026-01-02/notes/.env', '2026-01-02/.env', '2026-01-02/config/.env', '.env'])(
    'has it as %s',
    async (path) => {
      await write(`bk/${path}`, ENV);
      const { detail, reasons } = await check();
      expect(detail).toContain(`../.env is in the backup as /${path}`);
      expect(reasons).toContainEqual(remarkOn('../stack.yml', 'file-copy-missing', { hasSecrets: false }));
    },
  );

  test('has it with other line ends, quotes and encoding', async () => {
    await write(
      'bk/.env',
      Buffer.from('\ufeffexport APP_KEY="tulip-of-the-rows"\r\nTZ=UTC # here\r\n', 'utf16le'),
    );
    expect((await check()).detail).toContain('../.env is in the backup');
  });

  test('has other values tonight, which are named by their variables', async () => {
    await write('bk/2026-01-01/notes/.env', ENV);
    await write('bk/2026-01-02/notes/.env', 'TZ=UTC\nAPP_KEY=old-tulip\nGONE=1');
    expect((await check()).reasons).toContainEqual(
      remarkOn('../.env', 'file-copy-differs', {
        backupPath: '/2026-01-02/notes/.env',
        variables: ['APP_KEY', 'GONE'],
      }),
    );
  });

  test('has only that of another project, an empty file, or a link to this machine', async () => {
    await write('bk/2026-01-02/wiki/.env', 'APP_KEY=other');
    await write('bk/2026-01-02/notes/.env', '');
    await symlink(join(home, 'notes/.env'), join(home, 'bk/.env'));
    await symlink(join(home, 'notes'), join(home, 'bk/notes'));
    expect(await check()).toMatchObject(lost());
  });

  test('is a folder that has the project itself', async () => {
    expect(
      await check({ from: { directory: '../..' }, restore: { pages: { files: '/bk/2*/pages' } } }),
    ).toMatchObject(lost());
  });

  test('has it in the tar that is restored', needs('GNU tar'), async () => {
    await sh('tar czf bk/all.tgz notes -C bk/2026-01-02 pages');
    expect((await check({ restore: { pages: { files: '/all.tgz/pages' } } })).detail).toContain(
      '.env is in the backup as /all.tgz/notes/.env',
    );
  });

  test('has it in the snapshot of another job, until that job leaves it out', needs('restic'), async () => {
    await initRestic(join(home, 'repo'), 'lily');
    await write('backup.env', 'RESTIC_PASSWORD=lily');
    const backUp = (what: string) =>
      sh(`RESTIC_PASSWORD=lily restic --no-cache --repo repo backup ${home}/${what}`);
    const fields = {
      from: { restic: '../../repo', env: '../../backup.env' },
      restore: { pages: { files: `${home}/bk/2026-01-02/pages` } },
    };
    await backUp('bk');
    await backUp('notes');
    expect((await check(fields)).detail).toContain(`.env is in the backup as ${home}/notes/.env`);
    await backUp('notes --exclude .env');
    expect(await check(fields)).toMatchObject(lost());
  });
});

test('a copy that the drill names is read and compared', async () => {
  await write('bk/keys/notes-2026-01-02.txt', ENV);
  const named = (copy: object) => check({ copies: { '../.env': copy } });
  expect((await named({ backup: '/keys/notes-*.txt' })).detail).toContain(
    '.env is in the backup as /keys/notes-2026-01-02.txt',
  );
  expect(await named({ backup: '/keys/gone' })).toMatchObject(
    lost('file-copy-unreadable', { error: expect.stringMatching(/^no \/keys\/gone in/) }),
  );
  expect((await named({ command: 'echo TZ=UTC' })).reasons).toContainEqual(
    remarkOn('../.env', 'file-copy-differs', { hasSecrets: true, variables: ['APP_KEY'] }),
  );
  expect(await named({ command: 'echo tulip; false' })).toMatchObject(lost('file-copy-unreadable'));
});

describe('git', needs('git'), () => {
  test('has it, but not the password that was filled in since', async () => {
    await commit('.');
    expect(await check()).toEqual({
      result: 'pass',
      detail: '../stack.yml is in git; ../.env is in git',
      reasons: [],
    });
    await write('notes/.env', ENV.replace('UTC', 'CET'));
    expect((await check()).reasons).toContainEqual(
      remarkOn('../.env', 'file-copy-differs', { isInGit: true, variables: ['TZ'] }),
    );
    await write('notes/.env', ENV.replace('rows', 'server'));
    expect(await check()).toMatchObject(lost('file-copy-lacks-secrets', { variables: ['APP_KEY'] }));
  });

  test('has only a link to it', async () => {
    await sh('mv notes/.env live.env; ln -s ../live.env notes/.env');
    await commit('.');
    expect(await check()).toMatchObject(lost());
  });

  test.for(['github', 'gitlab', 'jenkins'])(
    'lacks it, and the job for %s writes it from a secret',
    async (kind) => {
      await commit('stack.yml');
      expect(await check()).toMatchObject(lost());
      await execa(process.execPath, [MAIN, 'ci', 'init', kind], { cwd: join(home, 'notes') });
      expect(findingOf(await check(), 'file-copies-unverifiable').params).toEqual({
        files: [{ name: '../.env', ciSecret: 'SWARM_DRILL_FILE_ENV' }],
      });
    },
  );
});
