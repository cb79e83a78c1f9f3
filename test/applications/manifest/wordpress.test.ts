// A real WordPress on MariaDB, backed up with restic.
import { MARIADB_IMAGE } from '../mediawiki/image.ts';
import { WORDPRESS_IMAGE } from '../wordpress/image.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  name: 'wordpress',
  images: [WORDPRESS_IMAGE, MARIADB_IMAGE],
  tool: 'restic',
  fillIn: { 'TODO-page': '?name=day-3', 'TODO-text': 'Notes of day 3' },
  faults: {
    'an excluded subdirectory': {
      job: ['exclude', 'wp-content/uploads'],
      reason: /the directory site\/wp-content\/… is missing/,
      path: 'wp-content/uploads',
    },
    'files that are three weeks old': {
      job: ['stale_files'],
      reason: /in site\/wp-content\/… are missing or outdated/,
    },
    'a missing key file': { job: ['exclude', 'wp-config.php'], reason: /site\/wp-config\.php is missing/ },
    'the dump of another database': { job: ['other_database'], reason: /table \w+ \(db\): .*production had/ },
    'an undeclared volume': {
      job: ['undeclared_volume', 'wordpress', '/var/www/html', 'wp-content/uploads'],
      reason: /the volume wordpress_moved is not restored/,
    },
  },
});
