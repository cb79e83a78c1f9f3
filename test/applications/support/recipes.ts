// What the recipes of the applications' images have in common.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the text of a file, by its path below `test/applications/`. */
export const textOf = (path: string): string => readFileSync(join(import.meta.dirname, '..', path), 'utf8');

export const USUAL_PATH = 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Apache with PHP, as the official `php:apache` has it. faketime is for filling the application on past days. */
export const APACHE = {
  packages: ['apache2', 'libapache2-mod-php', 'php-gd', 'php-intl', 'php-mbstring', 'faketime'],
  files: { 'usr/local/bin/apache2-foreground': textOf('support/apache2-foreground.sh') },
  changes: [USUAL_PATH, 'WORKDIR /var/www/html', 'CMD ["apache2-foreground"]', 'STOPSIGNAL SIGWINCH'],
  logToOutput:
    'cd "$1/var/log/apache2" && ln -sf /dev/stderr error.log && ln -sf /dev/stdout access.log && ln -sf /dev/stdout other_vhosts_access.log',
};
