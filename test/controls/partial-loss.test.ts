// Drills that destroy some of the nodes, written as a drill author would: the swarm lives on, and the lost nodes are replaced.
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  baselines,
  checks,
  disasters,
  drill,
  methods,
  minutes,
  recoveries,
  seconds,
  type Plan,
  type Swarm,
} from 'swarm-drill';
import { waitUntil } from 'swarm-drill/workload';
import { Ledger, ledger } from '../../fixtures/ledger/ledger.ts';
import { runCheck } from '../../src/drill/run-check.ts';
import { lateSentinelAsExpected } from '../../src/drill/writes/acknowledged-writes.ts';
import type { CheckResult } from '../../src/model/check.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { outcome } from '../support/control.ts';
import { recordFault } from '../support/record-fault.ts';

/** The ledger, which loses no write because the node with its database is not lost. */
const withLedger = {
  images: ledger.images,
  objectives: { rto: minutes(2) },
  recoveryPoint: 'latest',
  async seed({ swarm, seed, size }) {
    const shop = await ledger.deploy(swarm, { seed, size });
    return { app: shop, shop };
  },
  drift: ({ write }) => write(5),
} satisfies Partial<Plan>;

/** One of three managers is lost; the data is on another node and is never restored. */
const lostManager = drill('one of three managers is lost', {
  variant: 'manager',
  topology: { managers: 3, workers: 0 },
  ...withLedger,
  async baseline({ swarm }) {
    return { mounted: await baselines.mountedFiles(swarm) };
  },
  backup: async ({ vault, seeded: { shop } }) => ({
    dump: await vault.keep(methods.postgresDump(), shop.database),
  }),
  disaster: ({ swarm }) => disasters.destroyNodes(swarm, 'manager-3'),
  outage: ({ survivors }) => [
    {
      name: 'remaining managers have a leader',
      required: true,
      doesNotProve: 'that they accept writes',
      covers: [],
      async observe() {
        // If the lost manager was the leader, no manager answers until the others have elected one.
        const leader = await waitUntil('a leader', async () => ({ done: await survivors.leader() }));
        return { compared: 1, differences: survivors.managers.includes(leader) ? [] : ['none'] };
      },
    },
  ],
  async restore({ survivors: swarm }) {
    await recoveries.replaceLostNodes(swarm);
    await swarm.converged();
    return { swarm, app: new Ledger(swarm) };
  },
  verify: ({ restored: { swarm }, baseline }) => [
    checks.managersReachable(swarm, 3),
    checks.tasksRunning(swarm),
    checks.inventoryMatches(swarm, baseline.inventory),
    checks.mountedFilesMatch(swarm, baseline.mounted),
  ],
});

/** The worker with the files is lost; the files are restored on its replacement before its label lets the service start there. */
const lostWorker = drill('the worker with the files is lost', {
  variant: 'worker',
  topology: { managers: 1, workers: 2 },
  ...withLedger,
  async baseline({ seeded: { shop } }) {
    const files = await shop.files();
    return { files: await baselines.files(files), name: files.name };
  },
  backup: async ({ vault, seeded: { shop } }) => ({
    files: await vault.keep(methods.volumeArchive(), await shop.files()),
  }),
  disaster: async ({ swarm }) => disasters.destroyNodes(swarm, [await swarm.nodeOf(ledger.filesService)]),
  async restore({ kept, survivors: swarm }) {
    const labels = await recoveries.replaceLostNodes(swarm, { moveLabels: false });
    for (const [name, own] of Object.entries(labels)) {
      await kept.files.restoreInto({ swarm, node: swarm.node(name), name: 'ledger_files' });
      await swarm.label(name, own);
    }
    await swarm.converged();
    const shop = new Ledger(swarm);
    return { swarm, shop, app: shop };
  },
  verify: ({ restored: { swarm, shop }, baseline }) => [
    checks.tasksRunning(swarm),
    checks.inventoryMatches(swarm, baseline.inventory),
    checks.filesMatch(() => shop.files(), baseline.files, { loses: methods.volumeArchive().loses }),
  ],
});

const expectRecovered = (report: Report): void => {
  expect(report.checks.filter(({ result }) => result !== 'pass')).toEqual([]);
  expect(report, report.reason).toMatchObject({ verdict: 'recovered', actual: { lostWrites: 0 } });
  expect(report.disaster.map(({ what, after }) => [what.split(' of ')[0], after])).toEqual([
    ['container', 'gone'],
    ['disk', 'gone'],
  ]);
};

/** Runs checks with the options that the other controls do not use, each against something that must turn it red. */
async function tryOptions(swarm: Swarm): Promise<CheckResult[]> {
  const shop = new Ledger(swarm);
  const change = (note: string): Promise<unknown> =>
    shop.database.asSuperuser((client) =>
      client.query(`UPDATE receipts SET note = ${note} WHERE number = 1500`),
    );
  const contents = await shop.contents();
  await change("note || '!'");
  const results: CheckResult[] = [];
  for (const check of [
    ...shop.checks(contents, { laterWrites: true }).filter(({ name }) => name === 'rows match'),
    lateSentinelAsExpected(shop, 'never-written', 'latest'),
    checks.rootCertificateStable(swarm, 'another certificate'),
    checks.identityMatches(swarm, { ...(await baselines.identity(swarm)), cluster: 'another swarm' }),
    // No service publishes this port.
    checks.routingMeshAnswers(swarm, 8099),
  ])
    results.push(await runCheck(check));
  await change('left(note, -1)');
  return results;
}

test('recovers: the worker with the files is lost; checks with other options can fail', async () => {
  let tried: CheckResult[] = [];
  const report = await outcome((): Plan => ({
    ...lostWorker.plan,
    async backup(context) {
      tried = await tryOptions(context.swarm);
      return lostWorker.plan.backup(context);
    },
  }));
  expectRecovered(report);
  expect(tried).toMatchObject([
    { result: 'fail', reasons: [{ code: 'rows-changed', params: { table: 'receipts', rows: 1 } }] },
    { result: 'fail', reasons: [{ code: 'write-after-backup-missing', params: { id: 'never-written' } }] },
    { result: 'fail', reasons: [{ code: 'root-certificate-changed' }] },
    { result: 'fail', reasons: [{ code: 'identity-changed', subject: 'cluster' }] },
    { result: existsSync('/proc/net/ip_vs') ? 'fail' : 'unproven' },
  ]);
});

test('recovers: one of three managers is lost, which two checks find until it is replaced', async () => {
  const unreplaced: CheckResult[] = [];
  let ofPool: CheckResult | undefined;
  const report = await outcome((): Plan => ({
    ...lostManager.plan,
    // The checks take their time, too.
    objectives: {},
    async seed(context) {
      // With three managers, this check also asks the next leader.
      ofPool = await runCheck(
        checks.newNetworksFromPool(context.swarm, { pools: ['10.77.0.0/16'], subnetSize: 24 }),
      );
      return lostManager.plan.seed(context);
    },
    async restore(context) {
      const survivors = context.survivors as Swarm;
      // Raft calls a lost manager reachable until its heartbeats time out.
      await waitUntil('the loss to be detected', async () => {
        const managers = (await survivors.members()).map(({ ManagerStatus }) => ManagerStatus?.Reachability);
        return managers.every((one) => one === 'reachable')
          ? { notYet: 'every manager is called reachable' }
          : { done: true };
      });
      for (const check of [
        checks.managersReachable(survivors, 3),
        checks.survivesLeaderLoss(survivors, seconds(5)),
      ])
        unreplaced.push(await runCheck(check));
      return lostManager.plan.restore(context);
    },
  }));
  const seen = { ...report, checks: unreplaced as unknown as Report['checks'] };
  await recordFault(seen, 'managers reachable', 'one of three managers does not return');
  await recordFault(
    seen,
    'survives leader loss',
    'one of three managers did not return before the leader is lost',
  );
  expect(ofPool).toMatchObject({ result: 'fail', compared: 2, mismatched: 2 });
  expect(unreplaced).toMatchObject([
    {
      name: 'managers reachable',
      result: 'fail',
      reasons: [
        {
          code: 'manager-count-wrong',
          params: { expected: 3, reachable: [expect.any(String), expect.any(String)] },
        },
      ],
    },
    { name: 'survives leader loss', result: 'fail' },
  ]);
  expectRecovered(report);
});
