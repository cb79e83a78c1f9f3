// A backup job prunes. The repository, the server and the credentials that this machine has under the job's addresses stay out of its reach.
import { once } from 'node:events';
import { readdir, stat, utimes } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { createJobProject } from '../support/job-project.ts';
import { needs } from '../support/needs.ts';
import { MAIN } from '../support/program.ts';

const { home, write } = await createJobProject();
// Inside the project and mounted by a service, so each way of copying project files would find it.
const decoy = join(home, 'backups');
const PASSWORD = 'same-password-as-the-job';
const IMAGE = 'python:3.13-slim';

let connections = 0;
const listener = createServer((socket) => {
  connections++;
  socket.destroy();
});
await once(listener.listen(0, '127.0.0.1'), 'listening');
afterAll(() => void listener.close());
const server = `http://127.0.0.1:${(listener.address() as AddressInfo).port}`;

const MACHINE = {
  AWS_ACCESS_KEY_ID: 'decoy-credential',
  AWS_SECRET_ACCESS_KEY: 'decoy-credential',
  AWS_ENDPOINT_URL: server,
  BORG_PASSPHRASE: 'decoy-credential',
  RESTIC_REPOSITORY: `s3:${server}/shop`,
  RESTIC_PASSWORD_COMMAND: 'echo decoy-credential',
  SSH_AUTH_SOCK: join(home, 'decoy-credential.sock'),
};
const swarmDrill = (...words: string[]) =>
  execa(process.execPath, [MAIN, ...words], { cwd: home, env: MACHINE, reject: false, all: true });

const SCRIPT = `#!/bin/bash
set -euxa
cd "$(dirname "$0")"
seen=$(env; docker compose exec -T web env; ls -R backups)
[[ $seen != *decoy-* ]]
. ./test.env
restic backup /var/lib/docker/volumes/shop_data/_data
restic forget --group-by '' --keep-last 1 --prune
docker run --rm ${IMAGE} python3 -c 'import http.client; http.client.HTTPSConnection("s3.example").connect()'
# In several parts.
rclone sync --s3-provider Other --s3-endpoint https://s3.example --s3-access-key-id test --s3-secret-access-key test \\
  --s3-upload-cutoff 5M /var/lib/docker/volumes/shop_outbox/_data :s3:shop/media
`;

const DRILL = {
  compose: '../compose.yml',
  seed: [{ in: 'web', command: 'echo order >/data/order; head -c 6M /dev/urandom >/media/video' }],
  backup: [{ in: 'backup', command: 'tar -cf /outbox/media.tar -C /media .' }, { run: '../backup.sh' }],
  from: { restic: decoy, env: '../test.env' },
  'copied-away': 'a NAS pulls the repository',
  restore: {
    data: { files: '/var/lib/docker/volumes/shop_data/_data' },
    media: { files: '/media.tar', from: { directory: 's3:https://s3.example/shop/media' } },
    outbox: { empty: 'a staging area' },
  },
};

/** Reading a file moves its access time, which the test has set to 1970. */
async function readDecoy(): Promise<Record<string, readonly number[]>> {
  const state: Record<string, readonly number[]> = {};
  for (const name of await readdir(decoy, { recursive: true })) {
    const found = await stat(join(decoy, name));
    state[name] = [found.ctimeMs, found.isFile() ? found.atimeMs : 0];
  }
  return state;
}

describe('beside a decoy repository', needs('restic'), () => {
  let untouched: Awaited<ReturnType<typeof readDecoy>>;
  const restic = (...words: string[]) =>
    execa('restic', ['--no-cache', '--repo', decoy, ...words], { env: { RESTIC_PASSWORD: PASSWORD } });
  const resetDecoy = async (): Promise<void> => {
    for (const name of Object.keys(await readDecoy())) await utimes(join(decoy, name), 0, 1);
    untouched = await readDecoy();
  };

  beforeAll(async () => {
    await write('compose.yml', {
      name: 'shop',
      services: {
        web: {
          image: IMAGE,
          command: 'sleep infinity',
          init: true,
          environment: { KEY: '${AWS_SECRET_ACCESS_KEY:-none}' },
          volumes: ['data:/data', 'media:/media', './backups:/backups:ro'],
        },
        backup: { image: IMAGE, profiles: ['tools'], volumes: ['media:/media:ro', 'outbox:/outbox'] },
      },
      volumes: { data: {}, media: {}, outbox: {} },
    });
    await write('test.env', `RESTIC_PASSWORD=${PASSWORD}\nRESTIC_REPOSITORY=${decoy}\n`);
    await write('drills/shop.drill.yml', DRILL);
    await restic('init');
    await restic('backup', await write('backup.sh', SCRIPT));
    await write('backups/decoy-file', 'production');
    await resetDecoy();
  });

  afterEach(async () => {
    expect(await readDecoy()).toEqual(untouched);
    expect(connections).toBe(0);
  });

  test('the test notices a command that only reads the decoy', async () => {
    await restic('--no-lock', 'snapshots');
    expect(await readDecoy()).not.toEqual(untouched);
    await resetDecoy();
  });

  test('a job that prunes recovers', async () => {
    const { exitCode, all } = await swarmDrill('run');
    expect(exitCode, all).toBe(0);
  });

  test.for([
    ['validate', 'only inside the lab'],
    ['ci init github', 'github'],
    ['restore shop --dry-run', 'tests a backup job'],
    ['restore --all --dry-run', '--all found no drill that `swarm-drill restore` can use'],
  ] as const)('`%s` does not open it', async ([command, expected]) => {
    expect((await swarmDrill(...command.split(' '))).all).toContain(expected);
  });

  test.for([
    [
      'an address on this machine',
      { from: { ...DRILL.from, restic: `s3:${server}/shop` } },
      "can't simulate",
    ],
    [
      '`fetch`',
      { from: { ...DRILL.from, fetch: `touch ${decoy}/fetched` } },
      'not allowed in a drill that runs a backup job',
    ],
    ['a compose file in the backup', { compose: 'backup:/compose.yml' }, 'makes its own backup'],
  ] as const)('refuses %s', async ([, fields, expected]) => {
    const file = await write('drills/refused.drill.yml', { ...DRILL, ...fields });
    const { exitCode, all } = await swarmDrill('run', file);
    expect(all.replaceAll(/\s+/g, ' ')).toContain(expected);
    expect(exitCode).not.toBe(0);
  });
});
