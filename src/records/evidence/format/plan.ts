// The plan of a run as recorded before anything starts: which drills with which pass criteria, who asked for it, and what people state
// in evidence.yml. Its hash is in the ledger and, with a time-stamp authority, in a token from outside.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { hex64 } from '../../../model/fact.ts';
import { RecordedObjectives } from '../../../drill/events.ts';
import { Accepted } from '../../../model/contents.ts';
import { parseFile } from '../../../support/parse-file.ts';
import { sha256 } from '../../../support/sha256.ts';
import { EvidenceFacts } from './facts.ts';
import { PLAN_FILE } from './files.ts';
import { parseJson } from './json.ts';

export const Trigger = z.object({
  kind: z.enum(['ci', 'person']),
  name: z.string().describe('of the CI system, or of the account'),
  url: z.string().nullable().describe('of the CI job'),
});
export type Trigger = z.infer<typeof Trigger>;

export const PlanRecord = z.object({
  schema: z.literal('swarm-drill/plan@1'),
  run: z.string().describe('id of the run, 16 hexadecimal digits'),
  directory: z.string().describe('of the run, relative to the ledger'),
  recordedAt: z.iso.datetime().describe('UTC'),
  trigger: Trigger,
  operator: z.string().nullable().describe('name of the person in evidence.yml whose key signs the run'),
  options: z.object({
    seed: z.string(),
    size: z.string(),
    /** Those that replaced the objectives of the drills. */
    objectives: RecordedObjectives,
    engineVersion: z.string().nullable(),
    shard: z.string().nullable().describe('e.g. 2/3'),
  }),
  drills: z.array(
    z.object({
      name: z.string(),
      title: z.string(),
      file: z.string(),
      sha256: hex64.describe('of the text of the drill’s file: its pass criteria'),
      tags: z.array(z.string()),
      objectives: RecordedObjectives,
      /** What it follows in place of a restore of its own. */
      runbook: z
        .object({ file: z.string(), sha256: hex64 })
        .optional()
        .describe('the script or page that people follow, and that the drill rehearsed'),
      stores: hex64.optional().describe('digest of where the drill reads its backups'),
      digestKey: z
        .string()
        .optional()
        .describe('id of the secret key of that digest; absent for a plain SHA-256'),
      leftOut: z.array(z.string()).optional().describe('services that do not run in the drill'),
      restores: z
        .record(z.string(), z.string())
        .optional()
        .describe('by entry of `restore`: digest of its path in the backup'),
      excuses: z
        .array(z.string())
        .optional()
        .describe('what the drill file lets pass: places that may be empty, lines that may fail'),
      formerly: z.string().optional().describe('its name in earlier runs'),
      /** What this night's backup is compared with. */
      contents: hex64.optional().describe('SHA-256 of reports/contents/<drill>.json before the run'),
      /** What may be missing from the backup, who accepted that, and why. */
      accepted: z.array(Accepted).optional(),
    }),
  ),
  /** `evidence.yml`, without who is informed. */
  facts: EvidenceFacts.omit({ notify: true }).strip().nullable(),
  factsSha256: hex64.nullable().describe('of the file’s bytes'),
  ledger: z.object({ entries: z.int().min(0), head: hex64 }).describe('the ledger before this run'),
});
export type PlanRecord = z.infer<typeof PlanRecord>;
/** A plan with the SHA-256 of its file. */
export type EvidencePlan = PlanRecord & { readonly digest: string };

/** @throws Unreadable */
export const parsePlan = (file: Uint8Array): EvidencePlan => ({
  ...parseJson(PlanRecord, file),
  digest: sha256(file),
});

/** Returns the plan of a run; undefined for a run without one, such as a merged one. @throws DrillError `usage` if it is damaged */
export async function readPlan(directory: string): Promise<EvidencePlan | undefined> {
  const file = join(directory, PLAN_FILE);
  const bytes = await readFile(file).catch(() => undefined);
  return bytes && parseFile(file, () => parsePlan(bytes));
}
