// A global service has a volume on each node. One archive brings back one of them: the others are compared, too.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, inject, test } from 'vitest';
import { stringify } from 'yaml';
import { disasters, drill, methods, recoveries, stack } from 'swarm-drill';
import { outcome } from '../support/control.ts';
import { failedChecks } from '../support/scenario.ts';

const home = await mkdtemp(join(tmpdir(), 'swarm-drill-replicas-'));
afterAll(() => rm(home, { recursive: true }));
const image = inject('lab').images.find(({ role }) => role === 'tools')?.reference;
const store = {
  image,
  command: 'sleep infinity',
  init: true,
  volumes: ['data:/data'],
  deploy: { mode: 'global' },
};
await writeFile(join(home, 'store.yml'), stringify({ services: { store }, volumes: { data: {} } }));
const app = await stack({ store: join(home, 'store.yml') });

const WRITE = 'docker exec $(docker ps -q -f name=store_store) sh -c "echo a picture >/data/$0.jpg"';

const rehearsal = ({ hasEach }: { readonly hasEach: boolean }) =>
  drill('one of two replicas is lost', {
    topology: { managers: 1, workers: 1 },
    objectives: {},
    async seed({ swarm }) {
      const seeded = await app.deploy(swarm);
      for (const node of swarm.nodes) await node.exec(['sh', '-c', WRITE, node.name]);
      return seeded;
    },
    baseline: ({ seeded }) => seeded.contents(),
    backup: async ({ vault, seeded, swarm }) => ({
      data: await vault.keep(methods.volumeArchive(), {
        ...seeded.volume('data'),
        node: swarm.node('worker-1'),
      }),
    }),
    recoveryPoint: 'latest',
    drift: ({ write }) => write(0),
    disaster: ({ swarm }) => disasters.destroyNodes(swarm, 'worker-1'),
    async restore({ survivors, kept: { data } }) {
      await recoveries.replaceLostNodes(survivors);
      const restored = app.on(survivors);
      await survivors.converged();
      const node = survivors.nodes.find(({ name }) => name !== 'manager-1');
      if (hasEach && node) {
        const volume = restored.volume('data');
        await data.restoreInto({ ...volume, node, name: 'copy' });
        await node.exec([
          'sh',
          '-c',
          'cd /var/lib/docker/volumes && cp -a copy/_data/. "$0/_data" && docker volume rm copy',
          volume.name,
        ]);
      }
      return restored;
    },
    verify: ({ restored, baseline }) =>
      restored.checks(baseline).filter(({ name }) => name.startsWith('data: ')),
  }).plan;

test.for([false, true])("the replica on the new node has the lost one's files: %s", async (hasEach) => {
  const report = await outcome(() => rehearsal({ hasEach }));
  expect(
    report.checks.map(({ name }) => name),
    report.reason,
  ).toContain('data: files of worker-1 match');
  expect(failedChecks(report)).toEqual(hasEach ? [] : ['data: files of worker-1 match']);
});
