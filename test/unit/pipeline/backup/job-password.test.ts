// Where a backup job drill finds the password of its repository, and where it must not look.
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { planStorage } from '../../../../src/pipeline/backup/storage/plan-storage.ts';
import { BackupDrill } from '../../../../src/project/drill-file/definition.ts';
import { createJobProject } from '../../../support/job-project.ts';

const { home, write } = await createJobProject();
const outside = await (await createJobProject()).write('password', 'production');
await write('password', 'right\n');
await write('job.env', 'RESTIC_PASSWORD=right\n');
await write('secret.env', 'RESTIC_PASSWORD_FILE=/run/secrets/key\n');
afterEach(() => void vi.unstubAllEnvs());

async function passwordOf(backup: object, drill: object): Promise<object | undefined> {
  await write('shop.yml', {
    services: {
      web: { image: 'web', environment: { RESTIC_PASSWORD: 'wrong' } },
      backup: { image: 'tools', ...backup },
    },
    secrets: { key: { external: true, name: 'key_v2' }, own: { file: './password' } },
  });
  const written = {
    stack: { shop: '../shop.yml' },
    backup: { in: 'backup', command: 'run' },
    from: { restic: '/mnt/nas' },
    secrets: { key_v2: { value: 'right' } },
    ...drill,
  };
  return (await planStorage(BackupDrill.parse(written), join(home, 'drills'))).stores[0]?.env;
}

const inFile = (path: string) => ({ RESTIC_PASSWORD_FILE: path });
const EXTERNAL = { environment: inFile('/run/secrets/key'), secrets: ['key'] };
const script = (place: object) => ({ backup: { run: '../job.sh', place } });

test.for([
  ['a variable of the service', { environment: { RESTIC_PASSWORD: '${PW}' } }, { env: { PW: 'right' } }],
  ['an env file of the service', { env_file: 'job.env' }, {}],
  ['an external secret', EXTERNAL, {}],
  ['the file of an external secret', EXTERNAL, { secrets: { key_v2: { file: '../password' } } }],
  [
    'a secret under another name',
    { environment: inFile('/pw'), secrets: [{ source: 'own', target: '/pw' }] },
    {},
  ],
  ['a mounted file of the project', { environment: inFile('/pw'), volumes: ['./password:/pw:ro'] }, {}],
  ['the external secret that from.env names', {}, { from: { restic: '/mnt/nas', env: '../secret.env' } }],
  [
    'from.env before the service',
    { environment: { RESTIC_PASSWORD: 'wrong' } },
    { from: { restic: '/mnt/nas', env: '../job.env' } },
  ],
  ['the drill', {}, { env: { RESTIC_PASSWORD: 'right' } }],
  ['a placed env file', {}, script({ '/etc/backup.env': '../job.env' })],
  ['a placed password file', {}, { ...script({ '/etc/pw': '../password' }), env: inFile('/etc/pw') }],
] as const)('takes it from %s', async ([, backup, drill]) => {
  expect(await passwordOf(backup, drill)).toEqual({ RESTIC_PASSWORD: 'right' });
});

test('reads the secret that borg would read with cat, and needs no passphrase otherwise', async () => {
  const from = { borg: '/mnt/nas' };
  const backup = { environment: { BORG_PASSCOMMAND: 'cat /run/secrets/key' }, secrets: ['key'] };
  expect(await passwordOf(backup, { from })).toEqual({ BORG_PASSPHRASE: 'right' });
  expect(await passwordOf({}, { from })).toEqual({});
});

test.for([
  ['another service', {}, {}],
  ['the environment of this machine', { environment: ['RESTIC_PASSWORD'] }, {}],
  ['a file of this machine', { environment: inFile(outside) }, {}],
  ['a file of this machine that the drill names', {}, { env: inFile(outside) }],
  ['a mounted file outside the project', { environment: inFile('/pw'), volumes: [`${outside}:/pw:ro`] }, {}],
  ['a command', EXTERNAL, { secrets: { key_v2: { command: 'echo production' } } }],
] as const)('does not take it from %s', async ([, backup, drill]) => {
  vi.stubEnv('RESTIC_PASSWORD', 'production');
  await expect(passwordOf(backup, drill)).rejects.toThrow('the drill found no RESTIC_PASSWORD');
});
