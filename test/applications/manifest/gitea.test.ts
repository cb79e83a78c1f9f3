// A real Gitea on Postgres, backed up with restic.
import { GITEA } from '../gitea/gitea.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  ...GITEA,
  tool: 'restic',
  faults: {
    'an excluded subdirectory': {
      job: ['exclude', 'gitea/attachments'],
      reason: /gitea/,
      path: 'gitea/attachments',
    },
    'files that are three weeks old': { job: ['stale_files'], reason: /gitea/ },
    'a missing key file': { job: ['exclude', '**/*.pem'], reason: /key/, path: 'gitea/jwt' },
    'the dump of another database': { job: ['other_database'], reason: /table/ },
    'an undeclared volume': {
      job: ['undeclared_volume', 'server', '/data', 'git/repositories'],
      reason: /moved/,
    },
  },
});
