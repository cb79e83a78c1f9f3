// How fast a drill brings files back from the user's restic repository, against `restic restore` by hand onto the same disk.
// `GIB=n` sets how much; twice that must be free, and once more while the repository is made.
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Lab } from '../src/lab/lab.ts';
import { compareArrived, fill, localDirectory } from '../src/pipeline/restore/files.ts';
import { openStore } from '../src/sources/open.ts';
import { pickItem } from '../src/sources/pick.ts';
import { monotonic } from '../src/support/clock.ts';
import { runProgram } from '../src/support/program/command.ts';
import { Scope } from '../src/support/scope.ts';
import { Site } from '../src/lab/swarm/site.ts';
import { Swarm } from '../src/lab/swarm/swarm.ts';
import { against, id } from './measure.ts';

const GIB = Number(process.env['GIB'] ?? 1);

export async function stored(lab: Lab): Promise<void> {
  await using scope = new Scope();
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-bench-'));
  scope.defer('the repository', () => rm(home, { recursive: true, force: true }));
  const data = join(home, 'data');
  const env = { RESTIC_REPOSITORY: join(home, 'repository'), RESTIC_PASSWORD: 'bench' };
  await writeFile(join(home, 'restic.env'), 'RESTIC_PASSWORD=bench\n');
  await mkdir(data);
  const seed = `for n in $(seq ${GIB * 16}); do head -c 64M /dev/urandom >"$0/$n"; done`;
  await runProgram('sh', ['-euc', seed, data]);
  await runProgram('restic', ['init'], { env });
  await runProgram('restic', ['backup', data], { env });
  await rm(data, { recursive: true });

  const site = await Site.open({ lab, run: id(), drill: 'bench', scope });
  const swarm = await Swarm.start(site, { managers: 1, workers: 0 });
  const [node] = swarm.nodes;
  if (!node) throw new Error('a swarm without a node');
  const target = { swarm, node, name: 'restored' };
  await node.engine.volumes.create({ Name: target.name });
  const directory = localDirectory(target);
  if (directory === undefined) throw new Error('the disks of this lab are on another machine');
  const empty = async (): Promise<void> => {
    for (const name of await readdir(directory)) await rm(join(directory, name), { recursive: true });
  };

  const { ours, plain, ratio } = await against(
    `${GIB} GiB from restic`,
    async (turn) => {
      turn.defer('what was restored', empty);
      const measured = async <T>(what: string, work: () => Promise<T>): Promise<T> => {
        const began = monotonic();
        const result = await work();
        console.log(`  ${what}: ${(monotonic() - began).toFixed(2)} s`);
        return result;
      };
      const item = await measured('inspect the backup', async () => {
        const store = await openStore({ restic: 'repository', env: 'restic.env' }, { base: home });
        return pickItem(store, data, { now: new Date() });
      });
      await measured('restore', () => fill(target, item));
      const { compared, differences } = await measured('compare with what the store lists', () =>
        compareArrived(target, item.entries),
      );
      if (compared === 0 || differences.length > 0)
        throw new Error(`not restored: ${differences.map(({ listed }) => listed.path).join('; ')}`);
    },
    async (turn) => {
      turn.defer('what was restored', empty);
      await runProgram('restic', ['restore', 'latest', '--target', directory], { env });
    },
  );
  const { maxRSS } = process.resourceUsage();
  console.log(
    `stored: ${GIB} GiB from restic: median ${ours.toFixed(1)} s against ${plain.toFixed(1)} s by hand; ` +
      `ratio ${ratio.toFixed(2)} (to reach: at most 1.2); this process took up to ${Math.round(maxRSS / 1024)} MiB`,
  );
}
