// The state of all drills for a monitor, and what is wrong.
import { worstOf } from '../../../../drill/verdict/verdict.ts';
import type { History } from '../../../history/history.ts';
import { counts } from '../../../history/past-run.ts';
import { collectDrills } from '../../../history/drill-history.ts';
import { describeDrill, type DrillStatus, refer } from './drill-status.ts';
import { DEFAULT_SAMPLES } from '../../../history/percentile.ts';
import {
  describeDamage,
  describeDrillProblems,
  exitCodeOf,
  judgeObjectives,
  type Problem,
  wrong,
} from './problems.ts';
import type { Rules } from './rules.ts';

export type Status = ReturnType<typeof buildStatus>['status'];

interface StatusOptions {
  /** The present, UTC. */
  readonly now: string;
  readonly rules: Rules;
  /** Whether the project still has the drill. Default: it has. */
  readonly isDeclared?: ((drill: string) => boolean) | undefined;
  /** How many of the last recoveries percentiles are of. Default 20. */
  readonly samples?: number | undefined;
}

export function buildStatus(history: History, options: StatusOptions) {
  const { rules, now, samples = DEFAULT_SAMPLES, isDeclared = () => true } = options;
  const overTime = rules['objectives-over-time'] ?? [];
  const required = [...(rules.frequency ?? []), ...overTime].flatMap((rule) =>
    'drill' in rule ? rule.drill : [],
  );
  const most = Math.max(samples, ...overTime.map((rule) => rule['of-last'] ?? 0));
  const all = collectDrills(history, most, required);
  const gone = all.map(({ drill }) => drill).filter((drill) => !isDeclared(drill));
  // Whether its name is wrong or it was removed: a rule for a drill that does not exist must not look like success.
  const unknown = gone.filter((drill) => required.includes(drill));
  const retired = gone.filter((drill) => !required.includes(drill));
  const states = all.map((drill) => describeDrill(drill, retired.includes(drill.drill), options));
  const drills = all.filter(({ drill }) => !retired.includes(drill));
  const problems = [
    ...describeRunProblems(history, states, rules),
    ...unknown.map((drill) =>
      wrong(
        drill,
        'evidence.yml has a rule for this drill, but the drill does not exist: correct the name, or remove the rule',
      ),
    ),
    ...states.filter(({ drill }) => !unknown.includes(drill)).flatMap(describeDrillProblems),
    ...drills.flatMap((drill) => judgeObjectives(drill, rules)),
  ];
  return {
    /** Without those that are retired. */
    drills,
    status: {
      schema: 'swarm-drill/status@1' as const,
      /** UTC. */
      at: now,
      /** 0: all fresh and recovered; 1: something is wrong; 2: not known. */
      exitCode: exitCodeOf(problems),
      ...findLastRuns(history),
      drills: states,
      problems,
    },
  };
}

function describeRunProblems(history: History, states: readonly DrillStatus[], rules: Rules): Problem[] {
  const tags = new Set(states.flatMap((drill) => (drill.state === 'retired' ? [] : drill.tags)));
  const [newest] = history.runs();
  const texts: string[] = [];
  // One that was withdrawn without any drill never began: no person was there to see it.
  if (newest?.state === 'withdrawn' && newest.planned.length === 0)
    texts.push(`the last night: ${newest.removed}`);
  if (states.length === 0) texts.push(`found no runs in the directory ${history.reports}`);
  for (const rule of rules.frequency ?? [])
    if ('tag' in rule && !tags.has(rule.tag))
      texts.push(`no drill of this project with the tag ${rule.tag} ever ran to completion`);
  if (history.damaged.size > 0) texts.push(describeDamage(history));
  return texts.map((text) => ({ kind: 'unknown', text }));
}

function findLastRuns({ runs }: History) {
  const last = runs().find(counts);
  const recovered = runs().find(
    (run) => counts(run) && worstOf(run.drills.map(({ verdict }) => verdict)) === 'recovered',
  );
  return {
    lastRun: last ? { ...refer(last), verdict: last.verdict ?? last.state } : null,
    /** The newest run in which every drill recovered. */
    lastRecoveredRun: recovered ? refer(recovered) : null,
  };
}
