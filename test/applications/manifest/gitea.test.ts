// A real Gitea on Postgres, backed up with restic.
import { GITEA } from '../gitea/gitea.ts';
import {
  MISSING_ROWS,
  missingDirectory,
  missingPath,
  outdatedFiles,
  undeclaredVolume,
} from './support/findings.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  ...GITEA,
  tool: 'restic',
  faults: {
    'an excluded subdirectory': {
      job: ['exclude', 'gitea/attachments'],
      finding: missingDirectory('./gitea/gitea/…'),
      path: 'gitea/attachments',
    },
    'files that are three weeks old': {
      job: ['stale_files'],
      finding: outdatedFiles('./gitea'),
    },
    'a missing key file': {
      job: ['exclude', '**/*.pem'],
      finding: missingPath('./gitea/gitea/…'),
      path: 'gitea/jwt',
    },
    'the dump of another database': { job: ['other_database'], finding: MISSING_ROWS },
    'an undeclared volume': {
      job: ['undeclared_volume', 'server', '/data', 'git/repositories'],
      finding: undeclaredVolume('gitea_moved'),
    },
  },
});
