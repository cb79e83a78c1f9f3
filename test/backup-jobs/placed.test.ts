// A script that knows its project by production's path finds the services' bind mounts there, with their data.
// One that lies among the backups is there, too.
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { createJobProject } from '../support/job-project.ts';
import { needs } from '../support/needs.ts';
import { MAIN } from '../support/program.ts';

const { home, write } = await createJobProject();

test('is green on both nights, and inconclusive without a file of the host', needs('root'), async () => {
  const volumes = ['./uploads:/uploads', './photos:/photos'];
  await write('compose.yml', {
    services: {
      web: { image: 'python:3.13-slim', init: true, command: 'sleep infinity', volumes },
      mailer: { image: 'mailer', volumes: ['./lib:/lib/own:ro'] },
    },
  });
  await write('uploads/readme', 'from git');
  await write('lib/common.sh', 'true');
  await write('token', 'made-up');
  await write(
    'backup.sh',
    `#!/bin/bash
set -eu
cat /etc/shop/token >/dev/null
cd /opt/live
. lib/common.sh
docker compose exec -T web true
tar -cf "/mnt/nas/uploads-$(date +%F).tar" uploads
docker run --rm -v /opt/live/photos:/in -v /mnt/nas:/out python:3.13-slim tar -cf "/out/photos-$(date +%F).tar" -C /in .
`,
  );
  const drill = (place: object) => ({
    compose: '../compose.yml',
    seed: [{ in: 'web', command: 'echo changed >/uploads/readme; echo 1 >/photos/cat' }],
    backup: { run: '../backup.sh', place: { '/opt/live': '..', ...place } },
    'leave-out': { mailer: 'it sends mail' },
    from: { directory: '/mnt/nas' },
    restore: { './uploads': { files: '/uploads-*.tar/uploads' }, './photos': { files: '/photos-*.tar/' } },
  });
  await write('drills/placed.drill.yml', drill({ '/etc/shop/token': '../token' }));
  await write('drills/lacking.drill.yml', drill({}));
  const { all } = await execa(process.execPath, [MAIN, 'run', '--jobs', '2'], {
    cwd: home,
    reject: false,
    all: true,
  });
  expect(all).toMatch(/^recovered: placed:/m);
  expect(all).toMatch(/^inconclusive: lacking: the lab does not have \/etc\/shop\/token/m);
  expect(all).toContain('`place: { /etc/shop/token: … }`');
});

test(
  'has the scripts that a project keeps beside its backups, and none of those backups',
  needs('root'),
  async () => {
    const volumes = ['data:/data', './dumps:/dumps'];
    const web = { image: 'python:3.13-slim', init: true, command: 'sleep infinity', volumes };
    await write('beside.yml', { services: { web }, volumes: { data: {} } });
    await write('dumps/old.tar', 'of this machine');
    await write('dumps/save.sh', 'test ! -e /dumps/old.tar && tar -cf /dumps/new.tar -C /data .');
    await write('drills/beside.drill.yml', {
      compose: '../beside.yml',
      seed: [{ in: 'web', command: 'echo 1 >/data/order' }],
      backup: { in: 'web', command: 'sh /dumps/save.sh' },
      from: { directory: '../dumps' },
      'copied-away': 'a NAS pulls it',
      nights: 1,
      restore: { data: { files: '/new.tar/' } },
    });
    const { exitCode, all } = await execa(process.execPath, [MAIN, 'run', 'beside'], {
      cwd: home,
      reject: false,
      all: true,
    });
    expect(exitCode, all).toBe(0);
  },
);
