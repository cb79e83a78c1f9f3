// Judges what a power cut has left of the commits that an SQL server acknowledged just before it.
import type { Check, Observation } from '../../../../model/check.ts';
import { notChecked, observed, unproven } from '../../../../model/observation.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { describePosition } from '../../../../project/compose/names.ts';
import { roundToThousandths, type Seconds } from '../../../../support/clock.ts';
import { count } from '../../../../support/count.ts';
import { found, type UnsafeSetting } from './wording.ts';

export interface Committed {
  readonly service: ServiceFacts;
  readonly settings: readonly UnsafeSetting[];
  /** Why the drill could not write to it, as to a replica. */
  readonly refusal?: string;
  /** Of the entry `power-cut` itself. */
  readonly rpo: Seconds | undefined;
  readonly total: number;
  /**
   * Returns how many commits are lost, and how long before the cut the first of them was sent. Undefined if older data is lost, too,
   * which has another cause.
   */
  readonly findLost: () => Promise<{ readonly lost: number; readonly seconds: number } | undefined>;
}

export const commitsSurvive = (committed: Committed): Check => ({
  kind: 'commits-survive',
  subject: committed.service.name,
  name: `${committed.service.name}: commits survive the power cut`,
  ruleFiles: ['pipeline/verify/baseline/job/commits-survive.ts', 'drill-kinds/backup-job/last-commits.ts'],
  required: true,
  covers: [],
  doesNotProve:
    "that production's disks honour a sync, or that the application's own sessions use the server's settings",
  observe: () => judge(committed),
});

async function judge({ service, settings, refusal, rpo, total, findLost }: Committed): Promise<Observation> {
  if (refusal !== undefined)
    return notChecked(found('commits-refused', { service: service.name, error: refusal }));
  const result = await findLost();
  if (!result) return unproven(found('commits-not-comparable', { service: service.name }));
  const server = { service: service.name, at: describePosition(service.position), settings };
  if (result.lost === 0)
    return settings.length > 0 && rpo === undefined
      ? unproven(found('commits-kept-by-chance', server))
      : observed({ compared: total, differences: [], detail: `${count(total, 'commit')} survived` });
  const loss = { ...server, lost: result.lost, seconds: roundToThousandths(result.seconds) };
  if (rpo !== undefined && loss.seconds <= rpo) {
    const allowed = found('commits-lost-within-rpo', loss);
    return observed({
      compared: total,
      differences: [],
      detail: allowed,
      findings: [{ ...allowed, is: 'remark' }],
    });
  }
  const fault =
    rpo === undefined ? found('commits-lost', loss) : found('commits-lost-beyond-rpo', { ...loss, rpo });
  return observed({ compared: total, differences: [fault], detail: fault });
}
