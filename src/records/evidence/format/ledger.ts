// The entries of reports/ledger.jsonl: one line of canonical JSON for each thing that happened to a run. Each has the hash of the
// line before it, so that none can be dropped, changed or moved without breaking the chain.
import { z } from 'zod';
import { ATTESTATION_ROLES } from '../../../model/approval.ts';
import { hex64 } from '../../../model/fact.ts';
import { VERDICTS } from '../../../drill/verdict/verdict.ts';
import { PartFact } from '../../../model/part.ts';
import { type Bundle, parseBundle } from './bundle.ts';
import { parseJson } from './json.ts';

const seconds = z.number().min(0).nullable().describe('seconds; null if not measured');

const common = {
  entry: z.int().min(1).describe('number of this line, counted from 1'),
  previous: hex64.describe('SHA-256 of the previous line without its line break; 64 zeros in the first'),
  torn: hex64.optional().describe('SHA-256 of half a line that a crash left behind, and that was cut off'),
  at: z.iso.datetime().describe('UTC'),
  run: z.string().describe('id of the run, 16 hexadecimal digits'),
  directory: z.string().describe('of the run, relative to the ledger'),
};

/** What is remembered of one drill of a run. */
export const DrillResult = z.object({
  drill: z.string(),
  verdict: z.enum(VERDICTS),
  reason: z.string(),
  failure: z.string().describe('the kind of failure'),
  tags: z.array(z.string()),
  method: z.string(),
  rta: seconds,
  rto: seconds,
  rpa: seconds,
  /** The loss may reach further back than rpa, so that no RPO is met. */
  rpaIsLowerBound: z.literal(true).optional(),
  rpo: seconds,
  proven: seconds,
  total: seconds,
  bytes: z.number().min(0).describe('stored in the vault'),
  lostWrites: z.int().min(0).nullable(),
  longestGap: seconds.describe('longest unavailability in seconds; null without continuous writes'),
  others: z.number().min(0).nullable().describe('mean number of other drills during the recovery'),
  engine: z.string().describe('version of the engine in the nodes'),
  size: z.string(),
  shard: z.string().nullable().describe('e.g. 2/3'),
  /** The checks that it made, by name; of a stored backup, only what its file expects. */
  expected: z.array(z.string()).optional(),
  /** Its times are those of test data. Lines from before 0.5.0 don't say. */
  fixtures: z.literal(true).optional(),
  /** It restored an earlier backup than the newest, on request: it is no result of the night. */
  earlier: z.literal(true).optional(),
  /** The entries of which it restores only a part, and how far drills have got with them. */
  inParts: z.array(z.string()).optional(),
  parts: z.array(PartFact).optional(),
});
export type DrillResult = z.infer<typeof DrillResult>;

const lists = z
  .record(z.string(), hex64)
  .optional()
  .describe('by drill: SHA-256 of its list of earlier backups as canonical JSON, if it has one');

const onlyHarmless = z
  .literal(true)
  .optional()
  .describe('its reasons have nothing that may be a password or a row');

const outcome = {
  verdict: z.enum(VERDICTS),
  exitCode: z.int(),
  statement: hex64.describe('SHA-256 of the payload of the run’s statement'),
  key: hex64.nullable().describe('id of the key that signed the statement; null if none did'),
  commit: z.string().describe('of the work tree that the drills came from'),
  tool: z.string(),
  startedAt: z.iso.datetime().describe('start of the first drill, UTC'),
  endedAt: z.iso.datetime().describe('end of the last drill, UTC'),
  drills: z.array(DrillResult),
  /** By drill: what the backups so far had, which the next run compares with. */
  contents: z.record(z.string(), hex64).optional().describe('SHA-256 of reports/contents/<drill>.json'),
  lists,
  late: z.string().optional().describe('why the run was not sealed by the program that ran it'),
};

export const StartEntry = z.object({
  ...common,
  event: z.literal('start'),
  plan: hex64.describe('SHA-256 of plan.json'),
  drills: z.array(z.string()),
  tags: z.array(z.string()),
  pid: z.int(),
  host: z.string(),
  owner: z.string().describe('the process: host, process id and its start in clock ticks since boot'),
  formerly: z.record(z.string(), z.string()).optional().describe('by drill: its name in earlier runs'),
  lists,
  keep: z.string().optional().describe('how long evidence.yml promised to keep the files, e.g. 400d'),
  /** Lines from before 0.6.0 don't say. */
  rules: z.array(z.string()).optional().describe('the `frequency` rules of evidence.yml, e.g. tag nightly'),
  /** Where the files of the run stay: `here`, next to the ledger; for a ledger on a branch the CI job or the machine. */
  files: z.string().optional(),
  onlyHarmless,
});
export const EndEntry = z.object({ ...common, event: z.literal('end'), ...outcome });
export const MergeEntry = z.object({
  ...common,
  event: z.literal('merge'),
  ...outcome,
  of: z.array(z.string()).describe('directories of the runs that were merged'),
  onlyHarmless,
});
const AttestEntry = z.object({
  ...common,
  event: z.literal('attest'),
  role: z.enum(ATTESTATION_ROLES),
  statement: hex64.describe('SHA-256 of the payload of the attestation'),
  of: hex64.describe('SHA-256 of the payload of the run’s statement'),
  key: hex64,
  finding: z.string().optional().describe('the drill that an exception or a later run is about'),
});
const RemovedEntry = z.object({
  ...common,
  event: z.literal('removed'),
  statement: hex64.nullable().describe('of the run whose files were removed; null if it had none'),
  reason: z.string(),
  /** Of the other fields, without `entry` and `previous`: a later head would cover any line. */
  signature: z.object({ key: hex64, value: z.base64() }).optional(),
});
export type RemovedEntry = z.infer<typeof RemovedEntry>;

export const LedgerEntry = z.discriminatedUnion('event', [
  StartEntry,
  EndEntry,
  MergeEntry,
  AttestEntry,
  RemovedEntry,
]);
export type LedgerEntry = z.infer<typeof LedgerEntry>;
export type StartEntry = z.infer<typeof StartEntry>;
export type EndEntry = z.infer<typeof EndEntry>;
export type MergeEntry = z.infer<typeof MergeEntry>;

/** What the caller of `appendEntry` knows; the ledger adds the rest. */
export type NewEntry = LedgerEntry extends infer E
  ? E extends LedgerEntry
    ? Omit<E, 'entry' | 'previous' | 'torn' | 'at'> & { readonly at?: string }
    : never
  : never;

/** How far apart two times may be that one clock gave, or two machines. */
export const CLOCK_TOLERANCE_MS = 600_000;

export const isEnd = (entry: LedgerEntry): entry is EndEntry | MergeEntry =>
  entry.event === 'end' || entry.event === 'merge';

/** The type of payload of a signed head. */
export const LEDGER_HEAD = 'application/vnd.swarm-drill.ledger-head+json';

const HeadPayload = z.strictObject({
  entries: z.int().min(0),
  head: hex64.describe('of the last entry'),
  at: z.iso.datetime(),
});
/** How many entries the ledger had, and the hash of the last one. With it, entries that were cut off are noticed. */
export type Head = z.infer<typeof HeadPayload>;

/** @throws Unreadable */
export function parseHead(file: Uint8Array): Head & { readonly bundle: Bundle } {
  const bundle = parseBundle(file, LEDGER_HEAD);
  return { ...parseJson(HeadPayload, bundle.payload), bundle };
}
