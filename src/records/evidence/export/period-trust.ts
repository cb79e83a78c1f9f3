// Whether an auditor can believe the page of a period: who signed its runs, what the page has checked, and what only `verify` can.
import { pluralize } from '../../../pipeline/report/view/format.ts';
import { describeOutsideTime } from '../time-stamp.ts';
import type { PeriodEvidence } from './period.ts';

export function buildTrust({ runs, damaged, to }: PeriodEvidence) {
  const ended = runs.flatMap(({ end, view, startedAt }) =>
    end ? { key: end.key, view, day: startedAt.slice(0, 10) } : [],
  );
  const keys = [...Map.groupBy(ended, ({ key }) => key)].map(([key, own]) => ({
    id: key,
    name: own.findLast(({ view }) => view?.predicate.people.operator)?.view?.predicate.people.operator?.name,
    runs: own.length,
    days: [...new Set([own[0]?.day, own.at(-1)?.day])].join(' to '),
  }));
  const all = pluralize(ended.length, 'run');
  const here = ended.filter(({ view }) => view);
  const stamped = here.filter(({ view }) => describeOutsideTime(view?.predicate.integrity.outsideTime.plan));
  const signing = keys.filter(({ id }) => id !== null);
  const after = new Date(Date.parse(to) + 86_400_000).toISOString().slice(0, 10);
  return {
    keys,
    seen: [
      `For ${here.length} of ${all}, the files are in the reports directory and match their recorded hashes.${here.length < ended.length ? ' For the rest, the files are not in that directory, or have changed.' : ''}`,
      damaged === 0
        ? 'The hash chain of the ledger is intact.'
        : `The ledger was changed or damaged in ${pluralize(damaged, 'line')}, so this page may be wrong or incomplete. The command below shows where the ledger is damaged.`,
      stamped.length === 0
        ? 'No time-stamp authority confirms when the runs took place.'
        : `For ${pluralize(stamped.length, 'run')}, a time-stamp authority stamped the plan before the run started.`,
    ],
    command: `swarm-drill verify reports ${signing.map(({ id }) => `--key <public key file for ID ${id?.slice(0, 12)}> `).join('')}--people evidence.yml --at ${after}T00:00:00Z`,
  };
}
