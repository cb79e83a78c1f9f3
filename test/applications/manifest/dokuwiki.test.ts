// A real DokuWiki, backed up with tar. It has no database.
import { DOKUWIKI } from '../dokuwiki/dokuwiki.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  ...DOKUWIKI,
  tool: 'tar',
  faults: {
    'an excluded subdirectory': {
      job: ['exclude', 'data/attic'],
      reason: /the directory storage\/data\/… is missing/,
      path: 'data/attic',
    },
    'files that are three weeks old': {
      job: ['stale_files'],
      reason: /in storage\/data are missing or outdated/,
    },
    'a missing key file': {
      job: ['exclude', 'data/meta/_htcookiesalt*'],
      reason: /storage\/data\/… is missing/,
      path: '_htcookiesalt',
    },
    'an undeclared volume': {
      job: ['undeclared_volume', 'dokuwiki', '/storage', 'data/media'],
      reason: /the volume dokuwiki_moved is not restored/,
    },
  },
});
