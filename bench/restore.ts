// How fast each method brings a volume back, against the tool that does it: `tar`, `restic restore` and the others as an operator types them, over
// the same connection. What else a restore does is proof, and each proof has its price.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Swarm } from '../src/lab/swarm/swarm.ts';
import { outputOf } from '../src/lab/engine/process.ts';
import type { Lab } from '../src/lab/lab.ts';
import { borg } from '../src/pipeline/backup/methods/volume/borg.ts';
import { volumeCompanion } from '../src/pipeline/backup/methods/volume/volume-companion.ts';
import { dockerCp } from '../src/pipeline/backup/methods/volume/docker-cp.ts';
import type { Method } from '../src/model/method.ts';
import { restic } from '../src/pipeline/backup/methods/volume/restic.ts';
import { rsync } from '../src/pipeline/backup/methods/volume/rsync.ts';
import { Vault } from '../src/lab/vault/vault.ts';
import { volumeArchive } from '../src/pipeline/backup/methods/volume/volume-archive.ts';
import { volumePlugin } from '../src/pipeline/backup/methods/volume/volume-plugin.ts';
import { installSnapshotPlugin, SNAPSHOT_DRIVER } from '../fixtures/volume-plugin/install.ts';
import type { Volume } from '../src/lab/containers/volume.ts';
import { monotonic } from '../src/support/clock.ts';
import { waitUntil } from '../src/support/poll.ts';
import { Scope } from '../src/support/scope.ts';
import { type TraceSink, withTrace } from '../src/support/trace.ts';
import type { Node } from '../src/lab/swarm/node/node.ts';
import { Site } from '../src/lab/swarm/site.ts';
import { id, median, timed, turns } from './measure.ts';

type VolumeMethod = Method<Volume, Volume, unknown>;

const SEEDER = readFileSync(join(import.meta.dirname, '../fixtures/ledger/seed-files.py'), 'utf8');
interface Load {
  readonly what: string;
  readonly argv: readonly string[];
  readonly input?: string;
  /** What was restored goes with the node, and not turn by turn: ext4 passes over inodes that were freed a moment ago one by one. */
  readonly keeps?: boolean;
}

const LOADS: readonly Load[] = [
  {
    what: '1 GiB in 4 files',
    argv: ['sh', '-euc', 'for n in 1 2 3 4; do head -c 256M /dev/urandom >/data/$n; done'],
  },
  { what: '100,000 small files', argv: ['python3', '-', 'bench', '100000', '1'], input: SEEDER, keeps: true },
];

const METHODS: readonly VolumeMethod[] = [
  volumeArchive(),
  dockerCp(),
  rsync(),
  rsync({ preserve: 'all' }),
  volumeCompanion(),
  restic(),
  restic({ via: 's3' }),
  borg(),
  volumePlugin({ driver: SNAPSHOT_DRIVER }),
];

/** The steps in which a method's tool brings the files back. */
const BY_HAND = /^(extract the tar|docker cp|restore with (rsync|restic|borg))$/;

/** Measured is what this matches, e.g. `small files: restic`. */
const ONLY = new RegExp(process.env['ONLY'] ?? '');

export async function restore(lab: Lab): Promise<void> {
  for (const { what, argv, input, keeps = false } of LOADS) {
    const methods = METHODS.filter(({ name }) => ONLY.test(`${what}: ${name}`));
    if (methods.length === 0) continue;
    await using scope = new Scope();
    const site = await Site.open({ lab, run: id(), drill: 'bench', scope });
    const swarm = await Swarm.start(site, { managers: 1, workers: 0 });
    const [node] = swarm.nodes;
    if (!node) throw new Error('a swarm without a node');
    const volume = (name: string): Volume => ({ swarm, node, name });
    const run = async (script: readonly string[], volumes: Record<string, string>, text?: string) => {
      const ended = await outputOf(
        await node.startTool({
          argv: script,
          volumes,
          ...(text === undefined ? {} : { input: text }),
        }),
      );
      if (ended.exitCode !== 0) throw new Error(`${script.join(' ')}: ${ended.stderr}`);
      return ended.stdout;
    };
    console.log(`restore: ${what}: two volumes are filled`);
    const vault = await Vault.open(site, scope, () => undefined, { objectStore: true });
    await installSnapshotPlugin(node);
    await node.engine.volumes.create({ Name: 'snapshots', Driver: SNAPSHOT_DRIVER });
    for (const name of ['source', 'snapshots']) await run(argv, { [name]: '/data' }, input);
    const mebibytes = Number(await run(['sh', '-c', 'du -sm /data | cut -f1'], { source: '/data' }));

    for (const method of methods) {
      console.log(`restore: ${what}: ${method.name}: the backup is made`);
      const kept = await vault.keep(method, volume(method.name === 'volume plugin' ? 'snapshots' : 'source'));
      const seen: { total: number; steps: ReadonlyMap<string, number> }[] = [];
      for (let turn = 1; turn <= turns; turn++) {
        const name = `back-${method.name.replaceAll(/\W+/g, '-')}-${turn}`;
        const { sink, steps } = timesOfSteps();
        const total = await timed(async (one) => {
          // The engine removes the container that used it some time later.
          if (!keeps) one.defer('the volume', () => removeVolume(node, name));
          await withTrace(sink, new AbortController().signal, () => kept.restoreInto(volume(name)));
        });
        seen.push({ total, steps });
        console.log(`restore: ${what}: ${method.name}, turn ${turn}: ${total.toFixed(2)} s`);
      }
      const names = [...new Set(seen.flatMap(({ steps }) => [...steps.keys()]))];
      const medianOf = (name: string): number => median(seen.map(({ steps }) => steps.get(name) ?? 0));
      const byHand = (one: (typeof seen)[number]): number =>
        [...one.steps].reduce((sum, [name, took]) => sum + (BY_HAND.test(name) ? took : 0), 0);
      const [total, tool] = [median(seen.map((one) => one.total)), median(seen.map(byHand))];
      console.log(
        `restore: ${what}: ${method.name}: median ${total.toFixed(2)} s (${(mebibytes / total).toFixed(0)} MiB/s) against ` +
          `${tool.toFixed(2)} s of the tool; ratio ${median(seen.map((one) => one.total / byHand(one))).toFixed(2)} (to reach: at most 1.15)`,
      );
      for (const name of names)
        if (!BY_HAND.test(name) && medianOf(name) >= 0.05)
          console.log(`restore:   ${name}: ${medianOf(name).toFixed(2)} s`);
    }
  }
}

/** Adds up the seconds of the steps inside of a restore, by name. */
function timesOfSteps(): { sink: TraceSink; steps: ReadonlyMap<string, number> } {
  const steps = new Map<string, number>();
  const open = new Map<number, { name: string; began: number }>();
  const sink: TraceSink = {
    stepStarted(id, parent, name) {
      if (parent !== undefined) open.set(id, { name, began: monotonic() });
    },
    stepEnded(id) {
      const ended = open.get(id);
      if (ended) steps.set(ended.name, (steps.get(ended.name) ?? 0) + monotonic() - ended.began);
    },
    waiting: () => undefined,
  };
  return { sink, steps };
}

const removeVolume = ({ engine }: Node, name: string): Promise<true> =>
  waitUntil(`${name} to be free`, async () => {
    await engine.volumes.remove(name);
    return { done: true };
  });
