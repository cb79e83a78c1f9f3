// A real WordPress on MariaDB, backed up with restic.
import { MARIADB_IMAGE } from '../mediawiki/image.ts';
import { WORDPRESS_IMAGE } from '../wordpress/image.ts';
import { undeclaredVolume } from './support/findings.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  name: 'wordpress',
  images: [WORDPRESS_IMAGE, MARIADB_IMAGE],
  tool: 'restic',
  fillIn: { 'TODO-page': '?name=day-3', 'TODO-text': 'Notes of day 3' },
  faults: {
    'an undeclared volume': {
      job: ['undeclared_volume', 'wordpress', '/var/www/html', 'wp-content/uploads'],
      finding: undeclaredVolume('wordpress_moved'),
    },
  },
});
