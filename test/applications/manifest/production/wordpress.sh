# shellcheck shell=bash
# WordPress through its own functions: posts with pictures and comments; then its scheduled clean-up of the trash and of transients.
export data=/var/lib/docker/volumes/wordpress_site/_data

client() { docker exec wordpress-db-1 "$@" --host=db --user=blog --password=db-secret blog; }
is_up() { http localhost:8080/wp-login.php --output /dev/null; }
dump() { client mariadb-dump --single-transaction; }

# Runs the PHP code on standard input inside WordPress. The argument is code that runs before WordPress loads.
wordpress() {
  { echo "<?php \$_SERVER['HTTP_HOST'] = 'localhost:8080'; ${1:-} require 'wp-load.php'; require_once 'wp-admin/includes/admin.php';" && cat; } |
    docker exec --interactive --user www-data wordpress-wordpress-1 php
}

set_up() {
  docker compose up --detach
  retry client mariadb --execute='DO 1'
  retry test -s $data/wp-config.php
  wordpress "define('WP_INSTALLING', true); define('WP_SITEURL', 'http://localhost:8080');" <<<"
    require_once 'wp-admin/includes/upgrade.php';
    wp_install('Journal', 'owner', 'owner@example.org', false, '', 'owner-secret');"
  retry is_up
  docker cp /uploads wordpress-wordpress-1:/
}

work() {
  wordpress <<EOF
\$post = wp_insert_post(['post_title' => 'Day $1', 'post_name' => 'day-$1', 'post_content' => 'Notes of day $1', 'post_status' => 'publish', 'post_author' => 1]);
foreach (glob('/uploads/$1/*') as \$file) {
  copy(\$file, \$copy = wp_tempnam());
  if (is_wp_error(media_handle_sideload(['name' => basename(\$file), 'tmp_name' => \$copy], \$post))) exit(1);
}
wp_insert_comment(['comment_post_ID' => \$post, 'comment_content' => 'Well done']);
wp_trash_comment(wp_insert_comment(['comment_post_ID' => \$post, 'comment_content' => 'Buy now']));
set_transient('feed-$1', 'cached', 1);
EOF
  http "localhost:8080/?name=day-$1" --output /dev/null
}

delete() {
  wordpress <<EOF
\$post = get_page_by_path('day-$1', OBJECT, 'post');
foreach (get_attached_media('', \$post) as \$picture) wp_delete_attachment(\$picture->ID, true);
wp_delete_post(\$post->ID, true);
EOF
}

# Everything in the trash is due.
clean_up() { wordpress "define('EMPTY_TRASH_DAYS', -1);" <<<'wp_scheduled_delete(); delete_expired_transients(true);'; }
