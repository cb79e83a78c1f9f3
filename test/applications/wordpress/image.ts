// Debian's WordPress, laid out like the official image: its first start copies the program into the volume /var/www/html.
import type { StandInImage } from '../../support/image-archive.ts';
import { APACHE, textOf } from '../support/recipes.ts';

export const WORDPRESS_IMAGE: StandInImage = {
  names: ['wordpress:6'],
  base: {
    role: 'wordpress',
    registry: { base: 'debian:trixie-slim' },
    debian: {
      packages: [...APACHE.packages, 'php-mysql', 'wordpress', 'wordpress-theme-twentytwentyfive'],
      after: [
        APACHE.logToOutput,
        // Debian links its libraries and settings into the directory.
        'rm -f "$1/usr/share/wordpress/wp-config.php" "$1/usr/share/wordpress/.htaccess" "$1/var/www/html/index.html"',
        'chroot "$1" find /usr/share/wordpress -xtype l -delete',
        'chroot "$1" cp --recursive --dereference /usr/share/wordpress /usr/src/wordpress && rm -r "$1/usr/share/wordpress"',
      ],
      files: { ...APACHE.files, 'usr/local/bin/docker-entrypoint.sh': textOf('wordpress/entrypoint.sh') },
      changes: [
        ...APACHE.changes,
        'ENTRYPOINT ["docker-entrypoint.sh"]',
        'VOLUME /var/www/html',
        'EXPOSE 80/tcp',
      ],
    },
  },
};
