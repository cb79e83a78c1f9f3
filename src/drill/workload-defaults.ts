// Lets a drill take its topology and images from the stack that its file reads.
import type { Conditions } from './conditions.ts';

type Defaults = Pick<Conditions, 'topology' | 'images'>;

const byFile = new Map<string, readonly Defaults[]>();

export function registerWorkload(file: string, workload: Defaults): void {
  byFile.set(file, [...(byFile.get(file) ?? []), workload]);
}

/** Returns undefined unless the file has read exactly one: with several, it is unknown which one a drill deploys. */
export function onlyWorkloadOf(file: string): Defaults | undefined {
  const [first, ...others] = byFile.get(file) ?? [];
  return others.length === 0 ? first : undefined;
}

/** Call it before a drill file is loaded again. */
export const forgetWorkloads = (): void => byFile.clear();
