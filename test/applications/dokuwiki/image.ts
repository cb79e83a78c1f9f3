// DokuWiki of Debian, laid out like its makers' image: Apache on port 8080, and settings, data and extensions in /storage.
import type { StandInImage } from '../../support/image-archive.ts';
import { APACHE, textOf } from '../support/recipes.ts';

export const DOKUWIKI_IMAGE: StandInImage = {
  names: ['dokuwiki/dokuwiki:stable'],
  base: {
    role: 'dokuwiki',
    registry: { base: 'debian:trixie-slim' },
    debian: {
      packages: [...APACHE.packages, 'dokuwiki'],
      after: [
        APACHE.logToOutput,
        'cd "$1/etc/apache2" && sed -i "s/\\b80\\b/8080/" ports.conf sites-available/000-default.conf && rm -f conf-enabled/dokuwiki.conf',
        'rm -r "$1/var/www/html" && ln -s /usr/share/dokuwiki "$1/var/www/html"',
        'cd "$1/var/lib/dokuwiki" && for name in data lib/plugins lib/tpl; do mv $name $name.core && ln -s /storage/$name $name; done',
      ],
      files: {
        ...APACHE.files,
        'usr/local/bin/dokuwiki-entrypoint': textOf('dokuwiki/entrypoint.sh'),
        'etc/dokuwiki/preload.php':
          "<?php\nif (!defined('DOKU_CONF')) define('DOKU_CONF', '/storage/conf/');\n",
      },
      changes: [
        ...APACHE.changes,
        'ENTRYPOINT ["dokuwiki-entrypoint"]',
        'VOLUME /storage',
        'EXPOSE 8080/tcp',
      ],
    },
  },
};
