// Neither restore starts a backup job, whatever its service is called, and the printed commands resume the backups.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { PYTHON } from '../../compose/support/projects.ts';
import { needs } from '../../support/needs.ts';
import { Hoster, type NewMachine } from '../support/machines.ts';
import { restoreProject, restoreSwarm, type Shapes } from '../support/sidecars.ts';
import { rentWithImages } from '../support/small-project.ts';

const volumes = ['DATA:/data:ro', 'OUT:/out'];

/** Each saves as soon as it starts. */
const SHAPES: Shapes = {
  sidecars: {
    loop: { image: PYTHON, command: 'sh /ops/loop.sh', volumes: [...volumes, './ops:/ops:ro'] },
    once: {
      image: PYTHON,
      command: 'sh /save.sh',
      configs: [{ source: 'save', target: '/save.sh' }],
      volumes,
      // In a swarm, its next task already waits on the node when the backup is made.
      deploy: { restart_policy: { condition: 'any', delay: '20s' } },
    },
  },
  files: {
    'ops/loop.sh': 'while true; do sh /ops/save.sh; sleep 1d; done\n',
    'ops/save.sh': 'rm -f /out/*; tar cf /out/data.tar -C /data .\n',
  },
  configs: { save: { file: './ops/save.sh' } },
  watched: 25_000,
};

describe('backup sidecars with neutral names', needs('root'), () => {
  let hoster: Hoster;
  let machine: NewMachine;

  beforeAll(async () => {
    hoster = await Hoster.open();
    machine = await rentWithImages(hoster);
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('`restore` holds them, and a service that shares the network of one', async () => {
    const status = {
      image: PYTHON,
      init: true,
      command: 'sleep infinity',
      network_mode: 'service:loop-bind',
    };
    const said = await restoreProject(machine, { ...SHAPES, watched: 0 }, { status });
    expect(said).toContain('loop-bind (runs tar in /ops/save.sh)');
    expect(said).toContain('status (shares the network of loop-bind)');
    expect(said).toContain('can write to the backup source: web (mounts it at /nas)');
    expect(await machine.root.ok('docker ps --quiet --filter name=shop-status')).not.toBe('');
  });

  test('`swarm restore` holds them, and names the service that starts on an empty bind mount', async () => {
    const said = await restoreSwarm(hoster, machine, SHAPES);
    expect(said).toContain(
      'service shop_once-bind is held back, because it may make backups (runs tar in /save.sh)',
    );
    expect(said.match(/service \S+ has started on an empty bind mount \(.*?\)/g)).toEqual([
      'service shop_web has started on an empty bind mount (/srv/pictures)',
    ]);
  });
});
