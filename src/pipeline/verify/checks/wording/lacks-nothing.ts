// The words of the checks for what no comparison shows. Those for empty and unused data are in locate/.
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';

interface Replicas {
  readonly subject: string;
  readonly volume: string;
  /** A global service has no number of tasks. */
  readonly tasks?: number | undefined;
}

export const found = defineFindings({
  'symlink-data-not-restored': ({ subject, symlinks }: { subject: string; symlinks: number }) => ({
    text: `${subject} has ${count(symlinks, 'symlink')} to data outside the restored directory, and that data was not restored`,
    advice:
      'To see where the symlinks point, run `ls -l` in that directory in production. Then change the backup job so that it also saves that data',
  }),
  'replica-volumes-not-restored': ({ subject, volume, tasks }: Replicas) => ({
    text: `${subject} has a separate volume ${volume} for ${tasks === undefined ? 'each node' : `each of its ${tasks} tasks`}, but the drill restored only one of them`,
    advice:
      'Record a manifest on each node with `swarm-drill manifest`, so that the drill can compare every volume with the restored one. If one volume is enough to restore the service, run the suggested `accept` command',
  }),
});

export const NOTHING_IS_EMPTY = 'no restored volume is empty';

export const ALL_IS_USED = 'everything in the backup is restored';

export const nameLinksCheck = (name: string): string => `${name}: its symlinks point to restored data`;

export const LINKS_DO_NOT_PROVE = 'that symlinks below its top level resolve';

export const ALL_COPIES_MATCH =
  "the restored volume has the files of each node, according to the nodes' manifests";

export const nameReplicasCheck = (volume: string): string => `${volume}: each replica has its data`;
