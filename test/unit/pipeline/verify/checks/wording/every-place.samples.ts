import type { found } from '../../../../../../src/pipeline/verify/checks/wording/every-place.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'restore-targets-left-to-runbook': [],
  'mounts-not-inspected': [],
  'no-volumes-or-bind-mounts': [],
};
