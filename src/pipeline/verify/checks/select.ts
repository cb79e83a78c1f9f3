// Turns the rows of the table into the checks of one restore.
import type { Check, Observation } from '../../../model/check.ts';
import type { CheckContext, RestoredStacks } from './restored.ts';
import { exemptionOf, type MakeChecks, type Runner, type Stage } from './row.ts';
import { CHECKS } from './table.ts';

interface Selection extends CheckContext {
  readonly runner: Runner;
  /** Default: all. */
  readonly stages?: readonly Stage[];
  /** Default: all. */
  readonly kinds?: readonly string[] | undefined;
}

export function selectChecks(
  restored: RestoredStacks,
  { runner, stages, kinds, ...context }: Selection,
): Check[] {
  const rows = CHECKS.filter(
    (row) =>
      exemptionOf(row, runner) === undefined &&
      (stages?.includes(row.stage) ?? true) &&
      (kinds?.includes(row.kind) ?? true),
  );
  const ofRunner: CheckContext = {
    ...context,
    isTypeScript: runner === 'typescript',
    isDumpAlone: runner === 'dump',
    isRealRestore: runner === 'restore',
  };
  // `accept` knows only what the last drill of the newest backup has recorded in the reports.
  const canAccept = context.reports !== undefined && restored.found.at === undefined && runner !== 'restore';
  const made = new Map<MakeChecks, readonly Check[]>();
  return rows.flatMap((row) => {
    const make = ((runner === 'restore' || runner === 'job') && row.readOnly) || row.make;
    const checks = made.get(make) ?? make(restored, ofRunner).map(requireRow);
    made.set(make, checks);
    const advice = runner === 'typescript' && row.inTypeScript;
    return checks
      .filter(({ kind }) => kind === row.kind)
      .map((check): Check => ({
        ...check,
        ruleFiles: row.rule,
        ...(!canAccept && {
          observe: async (...given) => withoutAcceptCommands(await check.observe(...given)),
        }),
        ...(advice && { adviceIfUnproven: `This is a TypeScript drill, so the syntax differs: ${advice}` }),
      }));
  });
}

function withoutAcceptCommands(seen: Observation): Observation {
  const { findings, comparison } = seen;
  return {
    ...seen,
    ...(findings && { findings: findings.map(({ accept: _, ...one }) => one) }),
    ...(comparison && {
      comparison: { ...comparison, changes: comparison.changes.map(({ accept: _, ...one }) => one) },
    }),
  };
}

/** A check without a row would never run. */
function requireRow(check: Check): Check {
  if (CHECKS.some(({ kind }) => kind === check.kind)) return check;
  throw new Error(`the table of checks has no row for the kind of "${check.name}"`);
}
