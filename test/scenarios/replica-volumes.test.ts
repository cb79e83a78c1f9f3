// A global service has a volume on each node. One archive brings back one of them: the others are compared, too.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, inject, test } from 'vitest';
import { stringify } from 'yaml';
import { type Check, disasters, drill, methods, recoveries, stack } from 'swarm-drill';
import { runCheck } from '../../src/drill/run-check.ts';
import type { CheckResult } from '../../src/model/check.ts';
import { outcome, resultOf } from '../support/control.ts';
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

const FILL = 'cd /var/lib/docker/volumes && cp -a copy/_data/. "$0/_data" && docker volume rm copy';

/** @param whileEmpty gets the results of the checks before the new replica has its files */
const rehearsal = (whileEmpty: CheckResult[]) =>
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
      const node = survivors.node('worker-1');
      await data.restoreInto({ ...restored.volume('data'), node, name: 'copy' });
      return restored;
    },
    verify({ restored, baseline }) {
      const own = () => restored.checks(baseline).filter(({ name }) => name.startsWith('data: '));
      const checkAndFill: Check = {
        name: 'the empty replica was checked, and is filled',
        required: true,
        doesNotProve: 'anything',
        covers: [],
        async observe() {
          for (const check of own()) whileEmpty.push(await runCheck(check));
          await restored.swarm.node('worker-1').exec(['sh', '-c', FILL, restored.volume('data').name]);
          return { compared: 1, differences: [] };
        },
      };
      return [checkAndFill, ...own()];
    },
  }).plan;

test("the replica on the new node fails until it has the lost one's files", async () => {
  const whileEmpty: CheckResult[] = [];
  const report = await outcome(() => rehearsal(whileEmpty));
  const check = 'data: files of worker-1 match';
  expect(resultOf(report, check).result, report.reason).toBe('pass');
  expect(failedChecks(report)).toEqual([]);
  expect(whileEmpty.filter(({ result }) => result === 'fail').map(({ name }) => name)).toEqual([check]);
});
