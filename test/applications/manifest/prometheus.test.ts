// A real Prometheus, backed up with restic. It has no key file and no dump.
import { PROMETHEUS_IMAGE } from '../prometheus/image.ts';
import { missingDirectory, outdatedFiles, undeclaredVolume } from './support/findings.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  name: 'prometheus',
  images: [PROMETHEUS_IMAGE],
  tool: 'restic',
  fillIn: { 'TODO-page': 'api/v1/label/__name__/values', 'TODO-text': 'humidity' },
  faults: {
    'an excluded subdirectory': { job: ['exclude', 'wal'], finding: missingDirectory('tsdb/wal') },
    'files that are three weeks old': { job: ['stale_files'], finding: outdatedFiles('tsdb') },
    'an undeclared volume': {
      job: ['undeclared_volume', 'prometheus', '/prometheus', 'wal'],
      finding: undeclaredVolume('prometheus_moved'),
    },
  },
});
