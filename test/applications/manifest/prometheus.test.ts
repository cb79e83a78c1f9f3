// A real Prometheus, backed up with restic. It has no key file and no dump.
import { PROMETHEUS_IMAGE } from '../prometheus/image.ts';
import { outdatedFiles } from './support/findings.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  name: 'prometheus',
  images: [PROMETHEUS_IMAGE],
  tool: 'restic',
  fillIn: { 'TODO-page': 'api/v1/label/__name__/values', 'TODO-text': 'humidity' },
  faults: {
    'files that are three weeks old': { job: ['stale_files'], finding: outdatedFiles('tsdb') },
  },
});
