// Whether the backup survives the nodes that a failure has destroyed. The drill restores from its own copy, which always does.
import type { Check } from '../../../../../model/check.ts';
import { notChecked, observed } from '../../../../../model/observation.ts';
import { found } from './wording.ts';

/** A store on the disks of lost nodes, as far as the lab goes. */
export interface NodeStore {
  readonly address: string;
  /** Set if it is known to be on the node in production too: `a local volume`. */
  readonly place: string | undefined;
}

/** @param copiedAway what the drill file says */
export const storageSurvives = (stores: readonly NodeStore[], copiedAway: string | undefined): Check => ({
  kind: 'storage-survives',
  name: 'the backup survives the machine',
  ruleFiles: ['pipeline/verify/baseline/job/nights/storage-survives.ts'],
  required: true,
  covers: [],
  doesNotProve: 'what production has mounted at a path, or that anything copies the backup away',
  async observe() {
    const differences = stores.flatMap(({ address, place }) =>
      place === undefined || copiedAway !== undefined ? [] : found('backup-on-lost-node', { address, place }),
    );
    if (differences.length > 0) return observed({ compared: stores.length, differences });
    const addresses = stores.map(({ address }) => address);
    return notChecked(
      found('storage-assumed-to-survive', {
        addresses,
        ...(copiedAway !== undefined && { reason: copiedAway }),
      }),
    );
  },
});
