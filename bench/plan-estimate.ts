// Types the recovery plan's commands for a total loss on three managers and a worker, and compares their time with the plan's estimate.
// `GIB` is the size of the backup. `LINK` limits the manager's network to so many MB/s, and tells the plan. It fails if they differ by a quarter.
import { monotonic } from '../src/support/clock.ts';
import { Hoster, type NewMachine } from '../test/restore/support/machines.ts';
import { drillAndPlan, SET_UP, typeSection } from '../test/restore/support/plan.ts';
import { PICTURES } from '../test/restore/support/shop.ts';
import { onWorker, writeSwarmShop } from '../test/restore/support/swarm-shop.ts';

const { GIB = '2', LINK } = process.env;

export async function planEstimate(): Promise<void> {
  await using hoster = await Hoster.open();
  const bytesOfPicture = Math.round((Number(GIB) * 2 ** 30) / PICTURES);
  await writeSwarmShop(hoster, bytesOfPicture, LINK ? { bandwidth: `${LINK}MB/s` } : {});
  const plan = await drillAndPlan(hoster, '--jobs', '1');
  const rent = async (name: string, number: number): Promise<NewMachine> => {
    const machine = await hoster.rent(name, number);
    await machine.root.ok(SET_UP);
    return machine;
  };
  const [manager] = await Promise.all([rent('m1', 10), rent('m2', 11), rent('m3', 12), rent('w1', 13)]);
  if (LINK) await manager.root.ok(`tc qdisc add dev eth0 root tbf rate ${LINK}mbps burst 256k latency 50ms`);

  const start = monotonic();
  const hosts = { ADDRESS: '172.31.250.10', MANAGER_1: 'ann@m2', MANAGER_2: 'ann@m3', ...onWorker('w1') };
  await typeSection(manager, plan, 'All nodes are lost', hosts);
  const measured = monotonic() - start;

  const [, cell = ''] = /All nodes are lost \|.*?\| about (.*?) \|/.exec(plan) ?? [];
  const [, minutes = 0, seconds = 0] = /^(?:(\d+) min )?(?:([\d.]+) s)?/.exec(cell) ?? [];
  const gap = Math.abs(Number(minutes) * 60 + Number(seconds) - measured) / measured;
  console.log(
    `the plan says ${cell}; measured ${measured.toFixed(1)} s: a gap of ${Math.round(gap * 100)} %`,
  );
  if (gap >= 0.25) process.exitCode = 1;
}
