// The words of the check that `restore` has left no data out. The plan of the restore shows the same reasons.
import { defineFindings } from '../../../../model/finding.ts';
import { describeTarget, type NamedTarget } from '../../../locate/origins/wording.ts';
import { nameData, type UnusedData } from '../../../locate/wording/unused.ts';

type WithoutTarget = { readonly target: NamedTarget };
type LeftOut = { readonly service: string; readonly pattern: string };
type Unsearched = { readonly service: string; readonly error: string };

const leftOut = (service: string, reason: string): string =>
  `service ${service} is excluded by \`leave-out\` in the drill file, and ${reason}`;

/** Why data is not restored. */
export const WHY_GAP = {
  withoutTarget: ({ target }: WithoutTarget): string =>
    `the drill has no restore target for ${describeTarget(target)}`,
  unused: (data: UnusedData): string => `no restore target covers ${nameData(data)}`,
  leftOut: ({ service, pattern }: LeftOut): string =>
    leftOut(service, `the backup has this service's data at ${pattern}`),
  unsearched: ({ service, error }: Unsearched): string =>
    leftOut(service, `swarm-drill could not check whether the backup has data for this service: ${error}`),
};

const notRestored =
  <Params>(why: (params: Params) => string) =>
  (params: Params & { readonly subject: string }): string =>
    `${params.subject} was not restored: ${why(params)}`;

export const found = defineFindings({
  'data-not-restored': notRestored(WHY_GAP.withoutTarget),
  'unused-data-not-restored': notRestored(WHY_GAP.unused),
  'left-out-data-not-restored': notRestored(WHY_GAP.leftOut),
  'left-out-data-search-failed': notRestored(WHY_GAP.unsearched),
});

export const NAME = 'all data is restored';

export const DOES_NOT_PROVE = 'that the backup has no further data under other names';
