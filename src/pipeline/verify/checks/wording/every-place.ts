// The words of the check that each place has a restore target. Those for a place without one are in locate/origins/wording.ts.
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';

export const found = defineFindings({
  'restore-targets-left-to-runbook': () => 'the runbook decides what is restored',
  'mounts-not-inspected': () => 'volumes and bind mounts were not inspected',
  'no-volumes-or-bind-mounts': () => 'no service of the drill has a volume or bind mount',
});

export const NAME = 'every volume and bind mount has a restore target';

export const DOES_NOT_PROVE =
  'that there is no other volume: an image may declare volumes that no compose file names';

export const describePass = (places: number): string =>
  count(places, 'volume or bind mount', 'volumes and bind mounts');
