// A real Gitea on Postgres, backed up with restic.
import { GITEA } from '../gitea/gitea.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  ...GITEA,
  tool: 'restic',
  faults: {
    'an excluded subdirectory': {
      job: ['exclude', 'gitea/attachments'],
      reason: /the directory \.\/gitea\/gitea\/… is missing/,
      path: 'gitea/attachments',
    },
    'files that are three weeks old': {
      job: ['stale_files'],
      reason: /in \.\/gitea are missing or outdated/,
    },
    'a missing key file': {
      job: ['exclude', '**/*.pem'],
      reason: /\.\/gitea\/gitea\/… is missing/,
      path: 'gitea/jwt',
    },
    'the dump of another database': { job: ['other_database'], reason: /table \w+ \(db\): .*production had/ },
    'an undeclared volume': {
      job: ['undeclared_volume', 'server', '/data', 'git/repositories'],
      reason: /the volume gitea_moved is not restored/,
    },
  },
});
