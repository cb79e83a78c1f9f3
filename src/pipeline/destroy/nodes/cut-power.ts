// Cuts the power of nodes: their processes end, and their data disks lose every write that was not synced.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { DATA_DISK, idOfDataDisk } from '../../../lab/swarm/node/data-disk.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { ProofRow, Reversible } from '../../../model/disaster.ts';
import { orAborted } from '../../../support/abort.ts';
import { labFailure, usage } from '../../../support/errors.ts';
import { lastLine } from '../../../support/program/command-reason.ts';
import { currentSignal, reportFact, step } from '../../../support/trace.ts';
import { findTargets, namesOf, type Targets } from '../targets.ts';
import { killNodes } from './stop.ts';

/** Options of `cutPower`. */
export interface PowerOptions {
  /** Makes the writes that are at risk. Everything older is flushed before, and the cut follows within milliseconds. */
  readonly lastWrites?: () => Promise<unknown>;
}

/** The code of the error if the lab could not give a node its data disk. Nothing has been cut then. */
export const NO_DATA_DISK = 'no-data-disk';

/**
 * Kills every process of nodes, and drops the writes to their volumes that were not synced. In `backupDrill`, that includes bind mounts.
 * `undo` starts the nodes again.
 * @throws DrillError `usage` unless the drill sets `dataDisks`; `no-data-disk` if the engine's machine can't mount loop devices
 */
export async function cutPower(
  swarm: Swarm,
  targets: Targets,
  { lastWrites }: PowerOptions = {},
): Promise<Reversible<Swarm>> {
  const nodes = findTargets(swarm, targets, 'cutPower');
  const unprepared = nodes.filter(({ hasDataDisk }) => !hasDataDisk);
  if (unprepared.length > 0)
    throw usage(
      `cutPower: the volumes of ${namesOf(unprepared)} are not on a data disk, so no write can be dropped`,
      "Add `dataDisks: true` to the drill's `topology` (in `backupDrill`, to `nodes`). It applies only to the nodes that the drill starts with.",
    );
  const switches = nodes.map((node) => new PowerSwitch(node));
  try {
    await step('flush the disks', () => Promise.all(switches.map((one) => one.flush())), { harness: true });
    await lastWrites?.();
    const cutting = Promise.all(switches.map((one) => one.cut()));
    reportFact({ event: 'power-cut', dropsWrites: true });
    const disks = await step(`cut the power of ${namesOf(nodes)}`, () => cutting);
    const killed = await killNodes(swarm, nodes);
    return { ...killed, proof: [...disks, ...killed.proof] };
  } finally {
    for (const { input } of switches) input.end();
  }
}

/** Runs cut-power.py beside a node. It starts early, because a server syncs its log sooner than a container starts. */
class PowerSwitch {
  readonly input = new PassThrough();
  readonly #node: Node;
  #expect: ((word: string) => Promise<void>) | undefined;

  constructor(node: Node) {
    this.#node = node;
  }

  async flush(): Promise<void> {
    const { name, volume } = this.#node;
    const script = readFileSync(join(import.meta.dirname, 'cut-power.py'), 'utf8');
    const argv = ['python3', '-c', script, `/proc/1/root${DATA_DISK}`, idOfDataDisk(volume)];
    const running = await this.#node.startHelper({ argv, shares: 'processes', input: this.input });
    const lines = createInterface({ input: running.io })[Symbol.asyncIterator]();
    this.#expect = async (word) => {
      const printed: unknown = (await orAborted(currentSignal(), () => lines.next())).value;
      if (printed === 'foreign')
        throw labFailure(`the lab could not put the volumes of ${name} on a loop device`, {
          code: NO_DATA_DISK,
          hint: 'Use an engine whose containers may mount loop devices, and do not limit the whole disk of the node. Or use `killNodes`, which only kills processes.',
        });
      if (printed === word) return;
      const output = running.stderr();
      throw labFailure(`the lab could not cut the power of ${name}: ${lastLine(output) ?? 'no output'}`, {
        code: 'power-not-cut',
        output,
      });
    };
    await this.#expect('ready');
  }

  async cut(): Promise<ProofRow> {
    const { name, volume } = this.#node;
    this.input.write('\n');
    await this.#expect?.('cut');
    return {
      what: `data disk of ${name}`,
      id: volume,
      before: 'mounted',
      after: 'shut down without a flush',
    };
  }
}
