// The checks that proved nothing, for both auditor's pages. This list is never truncated.
import { statusOf } from '../../../pipeline/report/check-status.ts';
import { capitalize, pluralize } from '../../../pipeline/report/view/format.ts';
import { abbreviate } from './lists.ts';
import type { RunView } from './view.ts';

export interface UnprovenCheck {
  readonly check: string;
  /** `Unproven` or `Not checked`. */
  readonly status: string;
  readonly reason: string;
  readonly drills: string;
  /** In how many of the runs, and in which; empty for the page of one run. */
  readonly runs: string;
}

const NAMED_RUNS = 2;

/** Returns each check once for each of its reasons. @param views oldest first */
export function listUnproven(
  views: readonly Pick<RunView, 'name' | 'run'>[],
  { namesRuns = false } = {},
): UnprovenCheck[] {
  const all = views.flatMap(({ name, run }) =>
    run.drills.flatMap(({ name: drill, checks }) =>
      checks
        .filter(({ result }) => result === 'unproven')
        .map((check) => ({
          run: name,
          drill,
          check: check.name,
          status: capitalize(statusOf(check)),
          reason: check.detail,
        })),
    ),
  );
  // Over several runs, each drill has its own line: a shared one would not say which drill lacked the check in which run.
  const groups = Map.groupBy(all, ({ drill, check, status, reason }) =>
    JSON.stringify([namesRuns && drill, check, status, reason]),
  );
  return [...groups.values()].flatMap((same) => {
    const [first] = same;
    if (!first) return [];
    const runs = [...new Set(same.map(({ run }) => run))].reverse();
    return {
      ...first,
      drills: [...new Set(same.map(({ drill }) => drill))].join(', '),
      runs: namesRuns ? `${pluralize(runs.length, 'run')}: ${abbreviate(runs, NAMED_RUNS)}` : '',
    };
  });
}
