#!/bin/bash
# Like the official image: copies WordPress into an empty volume, and writes a wp-config.php with new keys if there is none.
set -euo pipefail

if [ ! -e index.php ]; then cp --archive /usr/src/wordpress/. . && chown --recursive www-data:www-data .; fi
if [ ! -s wp-config.php ]; then
  {
    echo '<?php'
    for name in HOST NAME USER PASSWORD; do echo "define('DB_$name', getenv('WORDPRESS_DB_$name'));"; done
    for name in {AUTH,SECURE_AUTH,LOGGED_IN,NONCE}_{KEY,SALT}; do echo "define('$name', '$(head -c 30 /dev/urandom | base64)');"; done
    echo "define('WP_HTTP_BLOCK_EXTERNAL', true); \$table_prefix = 'wp_'; require_once ABSPATH . 'wp-settings.php';"
  } >wp-config.php
  chown www-data:www-data wp-config.php
fi
exec "$@"
