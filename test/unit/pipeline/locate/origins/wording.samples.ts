import { type found, MEND, WHY } from '../../../../../src/pipeline/locate/origins/wording.ts';
import type { Samples } from '../../../../support/findings.ts';

const UPLOADS = { name: 'uploads', services: ['web'], isBindMount: false, proposal: { files: 'TODO-path' } };
const CONF = { name: './conf', services: ['web', 'worker'], isBindMount: true };

export const samples: Samples<typeof found> = {
  'restore-target-missing': [
    { subject: 'uploads', targets: [UPLOADS] },
    {
      subject: 'web:/tmp',
      targets: [
        { name: 'web:/tmp', services: [], isBindMount: false, proposal: { empty: 'rebuilt at start' } },
      ],
    },
    { subject: './conf', targets: [{ ...CONF, proposal: { files: 'TODO-path' } }] },
    { subject: './conf', targets: [{ ...CONF, why: WHY.changed, proposal: { project: 'TODO-why' } }] },
    { subject: './conf', targets: [{ ...CONF, why: WHY.absent, mend: MEND.absent }] },
    {
      targets: [
        { ...UPLOADS, why: WHY.onlyDatabase('app.db') },
        { ...CONF, why: WHY.submodule, mend: MEND.submodule },
      ],
    },
  ],
  'restored-volume-empty': [
    { subject: 'uploads', isTypeScript: false },
    { subject: 'uploads', isTypeScript: true },
  ],
  'restored-files-all-empty': [{ subject: 'uploads', isTypeScript: false }],
  'empty-volume-unconfirmed': [{ subject: 'cache', isTypeScript: false }],
};
