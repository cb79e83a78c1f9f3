// MediaWiki of Debian, laid out like the official image: Apache serves /var/www/html, which lacks only LocalSettings.php.
import { mariadbImage } from '../../../src/lab/image/recipes.ts';
import type { StandInImage } from '../../support/image-archive.ts';
import { APACHE } from '../support/recipes.ts';

export const MEDIAWIKI_IMAGE: StandInImage = {
  names: ['mediawiki:1.43'],
  base: {
    role: 'mediawiki',
    registry: { base: 'debian:trixie-slim' },
    debian: {
      packages: [...APACHE.packages, 'php-mysql', 'mediawiki'],
      after: [
        APACHE.logToOutput,
        // Debian spreads the files over three folders, with links between them. No test loads an extension, and they are half of the size.
        'cd "$1/usr/share/mediawiki" && rm -rf LocalSettings.php cache config extensions extensions-core images',
        'rm -r "$1/var/www/html" && chroot "$1" cp --recursive --dereference /usr/share/mediawiki /var/www/html',
        'rm -rf "$1/usr/share/mediawiki" "$1/var/lib/mediawiki" "$1/etc/apache2/conf-enabled/mediawiki.conf"',
        'chroot "$1" install --directory --owner=www-data --group=www-data /var/www/html/cache /var/www/html/extensions /var/www/html/images',
      ],
      files: APACHE.files,
      changes: [...APACHE.changes, 'EXPOSE 80/tcp'],
    },
  },
};

export const MARIADB_IMAGE: StandInImage = {
  names: ['mariadb:11.8'],
  base: mariadbImage,
  exposedPorts: ['3306/tcp'],
};
