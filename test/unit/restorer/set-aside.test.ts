// What a restore says of the data that it has set aside, when its engine no longer answers.
import { expect, test } from 'vitest';
import { connect } from '../../../src/lab/engine/connect.ts';
import type { Helper } from '../../../src/restorer/machine/helper.ts';
import type { RestorePlan } from '../../../src/restorer/plan/plan.ts';
import { describeAside } from '../../../src/restorer/rollback/rollback.ts';

const engine = connect('unix:///nowhere/docker.sock');
const machine = { engine, subject: 'shop', info: { DockerRootDir: '/var/lib/docker' } };
const describeAfter = (attempt: object) =>
  describeAside(
    {} as RestorePlan,
    [{ machine, id: 'helper', record: { attempts: [attempt] } } as unknown as Helper],
    undefined,
  );

test('claims nothing on a machine that was empty', async () => {
  expect(await describeAfter({ foundData: false })).toEqual([]);
});

test('says where to look on a machine that had data, and names the databases that are only there', async () => {
  expect(await describeAfter({ foundData: true, otherDatabases: { db: ['ledger'] } })).toMatchObject([
    { text: expect.stringContaining('1 database (ledger)') },
    { commands: [expect.stringContaining('look in /var/lib/docker/swarm-drill/shop')] },
  ]);
});
