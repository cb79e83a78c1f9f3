// Measures the machine under an engine, to decide how many drills may run on it in parallel.
import { availableParallelism } from 'node:os';
import { connect } from './engine/connect.ts';
import type { Engine } from './engine/engine.ts';
import { outputOf } from './engine/process.ts';
import { imageReference } from './image/images.ts';
import { OWNER_LABEL, ownerOf, RUN_LABEL } from './labels.ts';
import type { LabFacts } from './lab.ts';
import { startTool } from './tool-container.ts';

export interface Machine {
  /** Equal for all engines on one machine. */
  readonly name: string;
  readonly cores: number;
  /** Bytes that programs can get without swapping. */
  readonly availableBytes: number;
}

/** Asks an engine that may be elsewhere; an embedded lab is always on this machine. */
export async function measureMachine(lab: LabFacts): Promise<Machine> {
  const engine = connect(lab.host);
  const { Name: name, NCPU } = await engine.info();
  if (lab.kind === 'engine')
    return { name, cores: NCPU, availableBytes: parseMemory(await readMemory(lab, engine)) };
  // Both respect the limits of containers and cgroups.
  const availableBytes = Math.min(process.availableMemory(), lab.limits?.memoryBytes ?? Infinity);
  return { name, cores: availableParallelism(), availableBytes };
}

/** This file shows the whole machine even in a container. */
async function readMemory(lab: LabFacts, engine: Engine): Promise<string> {
  const tool = { image: imageReference(lab, 'tools'), argv: ['cat', '/proc/meminfo'] };
  const Labels = { [RUN_LABEL]: 'measure', [OWNER_LABEL]: ownerOf(process.pid) };
  return (await outputOf(await startTool(engine, tool, { Labels }))).stdout;
}

/** @param text of /proc/meminfo, see proc_meminfo(5) @returns the bytes that programs can get */
export function parseMemory(text: string): number {
  const kibibytes = /^MemAvailable:\s+(\d+) kB$/m.exec(text)?.[1];
  if (kibibytes === undefined)
    throw new Error(`expected the memory of the machine, got: ${text.slice(0, 200)}`);
  return Number(kibibytes) * 1024;
}
