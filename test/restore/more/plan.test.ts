// The drills of a stack on three managers and a worker give a recovery plan. Its commands are typed, as printed, on real machines.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { Hoster, type NewMachine } from '../support/machines.ts';
import { drillAndPlan, SET_UP, typeSection } from '../support/plan.ts';
import { DB_PASSWORD, PICTURES, sql, STORE_PASSWORD, UPLOADS } from '../support/shop.ts';
import { onWorker, writeSwarmShop } from '../support/swarm-shop.ts';

describe('the plan of three managers and a worker', needs('root', 'restic'), () => {
  let hoster: Hoster;
  let plan: string;
  let rented = 10;
  const machines = new Map<string, NewMachine>();
  const machine = (name: string) => machines.get(name) as NewMachine;

  const rent = (...names: string[]) =>
    Promise.all(
      names.map(async (name) => {
        machines.set(name, await hoster.rent(name, rented++));
        await machine(name).root.ok(SET_UP);
      }),
    );

  const follow = (title: string, values: Record<string, string>) =>
    typeSection(machine('m1'), plan, title, {
      ADDRESS: '172.31.250.10',
      MANAGER_1: 'ann@m2',
      MANAGER_2: 'ann@m3',
      ...values,
    });

  async function expectTheShop(dataNode: string, nodes: string): Promise<void> {
    const { root } = machine(dataNode);
    expect(await sql(root, 'select count(*) from orders')).toBe('500');
    await root.ok(`diff -r /mnt/production/uploads ${UPLOADS}`);
    expect(await root.ok('sort -u /mnt/seen/web'), 'files that `web` found at its starts').toBe(
      `${PICTURES}`,
    );
    const constraints =
      "docker service inspect -f '{{.Spec.TaskTemplate.Placement.Constraints}}' shop_backup";
    expect(await machine('m1').root.ok(constraints), 'the backups are resumed').not.toContain('drill.start');
    const listed = "docker node ls --format '{{.Hostname}} {{.Status}}' | sort | xargs";
    expect(await machine('m1').root.ok(listed)).toBe(nodes.replaceAll(/\w+/g, '$& Ready'));
  }

  beforeAll(async () => {
    hoster = await Hoster.open();
    await writeSwarmShop(hoster);
    plan = await drillAndPlan(hoster, '--jobs', '1');
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('names the secret and the label, and has no value of a secret or of the lab', () => {
    expect(plan).toContain('secret db\\_password');
    expect(plan).toContain('3 managers and 1 worker');
    for (const secret of [DB_PASSWORD, STORE_PASSWORD, 'SWMTKN']) expect(plan).not.toContain(secret);
    expect(plan).not.toMatch(/\d+\.\d+\.\d+\.\d+|manager-\d|worker-\d|\b[a-z0-9]{25}\b/);
  });

  test('total loss', async () => {
    expect(plan).toMatch(/All nodes are lost \|.*?\| about \d/);
    await rent('m1', 'm2', 'm3', 'w1');
    await follow('All nodes are lost', onWorker('w1'));
    await expectTheShop('w1', 'm1 m2 m3 w1');
  });

  test('a lost data node', async () => {
    await machine('w1').burn();
    await rent('w2');
    await follow('The node with the label data=yes is lost', {
      LOST: 'w1',
      ROLE: 'worker',
      ...onWorker('w2'),
    });
    await expectTheShop('w2', 'm1 m2 m3 w2');
  });

  test('lost quorum', async () => {
    await Promise.all([machine('m2').burn(), machine('m3').burn()]);
    await rent('m4', 'm5');
    await follow('The quorum is lost', {
      LOST: 'm2 m3',
      MANAGER_1: 'ann@m4',
      MANAGER_2: 'ann@m5',
      ...onWorker('w2'),
    });
    await expectTheShop('w2', 'm1 m4 m5 w2');
    const managers = await machine('m1').root.ok(
      "docker node ls --format '{{.ManagerStatus}}' | sort | xargs",
    );
    expect(managers).toBe('Leader Reachable Reachable');
  });
});
