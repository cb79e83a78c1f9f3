// What a notification says: built once from the facts of a run, and rendered by each kind of target. It is also what a generic webhook
// gets as JSON; docs/notification.schema.json is generated from it.
import { z } from 'zod';
import { VERDICTS, type Verdict } from '../../../drill/verdict/verdict.ts';
import { Reason } from '../../../model/finding.ts';
import { listNotChecked } from '../../../pipeline/report/check-status.ts';
import { WORST_FIRST } from '../../../pipeline/report/failures.ts';
import type { Report, Run } from '../../../pipeline/report/schema.ts';
import { pluralize } from '../../../pipeline/report/view/format.ts';
import { utcNow } from '../../../support/clock.ts';

const seconds = z.number().min(0).nullable().describe('seconds; null if not measured, or if there is none');
const Verdicts = z.enum(VERDICTS);

const Coded = Reason.pick({ code: true, subject: true, is: true }).extend({
  check: z.string().optional().describe('absent for an error that ended the drill'),
});

export const DrillLine = z.object({
  name: z.string(),
  verdict: Verdicts,
  previous: Verdicts.nullable().describe(
    'verdict of the last run that had this drill; null for its first run',
  ),
  reason: z.string(),
  rtaSeconds: seconds,
  rtoSeconds: seconds,
  rpaSeconds: seconds,
  rpaIsLowerBound: z.boolean().describe('the loss may reach further back than rpaSeconds'),
  rpoSeconds: seconds,
  lostWrites: z.int().min(0).nullable(),
  acknowledgedWrites: z.int().min(0),
  notChecked: z
    .array(z.object({ check: z.string(), reason: z.string() }))
    .optional()
    .describe('checks that had nothing to compare; absent if none'),
  codes: z
    .array(Coded)
    .optional()
    .describe('of the error that ended the drill, and of what its checks found; absent if none'),
});
export type DrillLine = z.infer<typeof DrillLine>;

export const Message = z.object({
  schema: z.literal('swarm-drill/notification@1'),
  event: z
    .enum(['start', 'end', 'failed', 'test'])
    .describe('failed: the run ended before it had a result; test: sent by hand, about no run'),
  run: z.string().nullable().describe('directory of the run; null before it has one'),
  at: z.iso.datetime().describe('UTC'),
  verdict: Verdicts.nullable().describe('the worst of the drills; null if there is none'),
  exitCode: z.int().nullable(),
  changed: z.boolean().describe('a verdict differs from the last run'),
  title: z.string().describe('one line'),
  reason: z.string().nullable().describe('why there is no verdict'),
  link: z.string().nullable().describe('of the CI job'),
  drills: z.array(DrillLine).describe('the worst first'),
});
export type Message = z.infer<typeof Message>;

interface RunFacts {
  /** What is drilled, from evidence.yml. */
  readonly system: string | undefined;
  /** Of the CI job. */
  readonly link: string | null;
}

const create = (event: Message['event'], { system, link }: RunFacts, title: string): Message => ({
  schema: 'swarm-drill/notification@1',
  event,
  run: null,
  at: utcNow(),
  verdict: null,
  exitCode: null,
  changed: false,
  reason: null,
  link,
  drills: [],
  title: `${system ?? 'swarm-drill'}: ${title}`,
});

export const startMessage = (facts: RunFacts, drills: number): Message =>
  create('start', facts, `${pluralize(drills, 'drill')} started`);

export const testMessage = (facts: RunFacts): Message =>
  create('test', facts, 'test message: notifications arrive here');

/** For a run that ended before its drills had a result, e.g. because no lab could be opened. */
export const failedMessage = (facts: RunFacts, reason: string, exitCode: number): Message => ({
  ...create('failed', facts, 'no drill ran'),
  exitCode,
  changed: true,
  reason,
});

/** @param previous the last verdict of each drill before this run, by name */
export function endMessage(
  facts: RunFacts,
  directory: string,
  run: Run,
  previous: ReadonlyMap<string, Verdict>,
): Message {
  const drills = run.drills
    .map(({ name, verdict, reason, actual, objectives, checks, failure }) =>
      DrillLine.parse({
        name,
        verdict,
        reason,
        previous: previous.get(name) ?? null,
        ...actual,
        ...objectives,
        ...(checks.some(({ notChecked }) => notChecked) && { notChecked: listNotChecked(checks) }),
        ...listCodes({ checks, failure }),
      }),
    )
    .sort((a, b) => WORST_FIRST.indexOf(a.verdict) - WORST_FIRST.indexOf(b.verdict));
  return {
    ...create('end', facts, summarize(drills)),
    run: directory,
    verdict: run.verdict,
    exitCode: run.exitCode,
    changed: drills.some(({ verdict, previous }) => verdict !== previous),
    drills,
  };
}

/** Lists each code once for each check and subject. */
function listCodes({ checks, failure }: Pick<Report, 'checks' | 'failure'>): Pick<DrillLine, 'codes'> {
  const all: z.infer<typeof Coded>[] = checks.flatMap(({ name, reasons = [] }) =>
    reasons.flatMap(({ code, subject, is }) =>
      is === 'not-checked' ? [] : { code, ...(subject !== undefined && { subject }), is, check: name },
    ),
  );
  if (failure?.code !== undefined)
    all.unshift(
      { code: failure.code, is: failure.blame === 'finding' ? 'fault' : 'doubt' },
      ...(failure.reasons ?? []).map(({ code, is }) => ({ code, is })),
    );
  const codes = [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
  return codes.length === 0 ? {} : { codes };
}

const MOST_NAMES = 3;

/** Returns e.g. `2 of 20 drills not recovered (a, b), 1 inconclusive (c)`, or `all 20 drills recovered`. */
function summarize(drills: readonly DrillLine[]): string {
  const groups = (['not-recovered', 'inconclusive'] as const)
    .map((verdict) => ({
      words: verdict.replace('-', ' '),
      names: drills.filter((drill) => drill.verdict === verdict).map(({ name }) => name),
    }))
    .filter(({ names }) => names.length > 0);
  if (groups.length === 0)
    return drills.length === 1 ? `${drills[0]?.name} recovered` : `all ${drills.length} drills recovered`;
  return groups
    .map(({ words, names }, index) => {
      const count = index === 0 ? `${names.length} of ${pluralize(drills.length, 'drill')}` : names.length;
      const more = names.length > MOST_NAMES ? ', …' : '';
      return `${count} ${words} (${names.slice(0, MOST_NAMES).join(', ')}${more})`;
    })
    .join(', ');
}
