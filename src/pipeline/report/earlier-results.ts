// The results that a run's drills had in earlier runs. The run keeps them in a file of its own, so its pages show the same trend whenever
// and wherever they are written again.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { VERDICTS } from '../../drill/verdict/verdict.ts';
import { duration } from '../../model/fact.ts';
import { parseLoosely } from '../../support/parse-loosely.ts';
import { writeAtomically } from '../../support/write-file.ts';

const FILE = 'earlier-results.json';
const SCHEMA = 'swarm-drill/earlier-results@1';

const EarlierResult = z.object({ verdict: z.enum(VERDICTS), rta: duration.nullable() });
export type EarlierResult = z.infer<typeof EarlierResult>;

const Stored = z.object({ schema: z.literal(SCHEMA), drills: z.record(z.string(), z.array(EarlierResult)) });

/** By the name of the drill, oldest first. */
export type EarlierResults = ReadonlyMap<string, readonly EarlierResult[]>;

/** Returns none for a run without this file, and for a damaged file, which `verify` names. */
export function readEarlierResults(runDir: string): EarlierResults {
  const file = join(runDir, FILE);
  const stored = existsSync(file) ? Stored.safeParse(parseLoosely(readFileSync(file, 'utf8'))) : undefined;
  return new Map(Object.entries(stored?.data?.drills ?? {}));
}

/** Writes no file if there are none. */
export async function writeEarlierResults(runDir: string, results: EarlierResults): Promise<void> {
  if (results.size === 0) return;
  const stored = { schema: SCHEMA, drills: Object.fromEntries(results) };
  await writeAtomically(join(runDir, FILE), `${JSON.stringify(stored)}\n`);
}
