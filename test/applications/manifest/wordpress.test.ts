// A real WordPress on MariaDB, backed up with restic.
import { MARIADB_IMAGE } from '../mediawiki/image.ts';
import { WORDPRESS_IMAGE } from '../wordpress/image.ts';
import {
  MISSING_ROWS,
  missingDirectory,
  missingPath,
  outdatedFiles,
  undeclaredVolume,
} from './support/findings.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  name: 'wordpress',
  images: [WORDPRESS_IMAGE, MARIADB_IMAGE],
  tool: 'restic',
  fillIn: { 'TODO-page': '?name=day-3', 'TODO-text': 'Notes of day 3' },
  faults: {
    'an excluded subdirectory': {
      job: ['exclude', 'wp-content/uploads'],
      finding: missingDirectory('site/wp-content/…'),
      path: 'wp-content/uploads',
    },
    'files that are three weeks old': {
      job: ['stale_files'],
      finding: outdatedFiles('site/wp-content/…'),
    },
    'a missing key file': { job: ['exclude', 'wp-config.php'], finding: missingPath('site/wp-config.php') },
    'the dump of another database': { job: ['other_database'], finding: MISSING_ROWS },
    'an undeclared volume': {
      job: ['undeclared_volume', 'wordpress', '/var/www/html', 'wp-content/uploads'],
      finding: undeclaredVolume('wordpress_moved'),
    },
  },
});
