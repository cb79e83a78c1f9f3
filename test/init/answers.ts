// What the owner of each case answers. A key is the field that a question is about; `init` may ask nothing else.
const NOTES = { 'expect.http': 'notes', 'expect.contains': '3 notes' };
const PICTURE = { 'expect.http': '1.jpg', 'expect.contains': 'picture 1' };

export const ANSWERS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'volumes-from': { 'expect.sql in label_db': 'orders' },
  tiers: { 'restore../backups': 'it has backups' },
  'volume-clones': {
    restore: '/var/lib/docker/volumes',
    'restore./var/lib/docker/volumes': '/',
    'expect.sql in api_database': 'posts',
    'expect.sql in login_database': 'posts',
  },
  'second-file': {
    'restore./opt/second-file/backup': '/',
    'runbook.starts-empty': 'docker volume create budget_db-data',
  },
  numbered: {
    'runbook.answers.1': '1',
    'restore./mnt/backup': 'none',
    restore: '/mnt/backup/manager-1/numbered',
    'restore./mnt/backup/manager-1/numbered': '/apps-2/numbered/*_numbered.db.postgredump.sql.gz',
  },
  'swarm-steps': {
    'runbook.section': 'Procedure - Full Restore',
    'runbook.values.ssh admin@manager.example': 'true',
    'runbook.values.watch -n 3': 'eval ',
    'runbook.values.20230704-030000': '$(ls /mnt/nfs/backups | tail -1)',
    'restore./mnt/nfs/backups': '/',
    'restore.backup@storage.example:/tank/backups/': 'none',
    'expect.sql in postgres': 'orders',
  },
  capitals: {
    'runbook.values.logs -f': 'logs',
    'restore./ARCHIVES_DIR/UPLOADS_DIR.d': '/forum1-uploads-up-to-incl-*.d',
  },
  'page-of-scripts': {
    ...PICTURE,
    'runbook.values.<timestamp>': '$(ls /mnt/backup/home-archive | tail -1)',
    'runbook.values.<container>': 'photos-photos-1',
    compose: 'stacks/photos/docker-compose.yml',
    'restore./mnt/backup/home-archive': '/',
  },
  'two-options': {
    'runbook.arguments': '-s /srv/backup/rows.sql -u /srv/backup/uploads',
  },
  placeholders: {
    'runbook.values.your-container': 'blog-sql',
    'runbook.values.<user>': 'root',
    'runbook.values.<password>': '$MYSQL_ROOT_PASSWORD',
    'runbook.values.<database>': 'blog',
  },
  'postgres-folder': {
    'restore../backups': 'it has backups',
    'restore.db': '/',
    'expect.sql in db': 'orders',
  },
  'mariadb-folder': { 'restore.site-rows': '/var/lib/mysql', 'expect.sql in mariadb': 'posts' },
  'all-binds': PICTURE,
  'dated-folders': { 'restore../html': 'project' },
  'day-of-month': {
    'restore.db.mariadb': '/backup-*.sql.gz',
    'restore.dbsave.mariadb': 'empty',
    'restore../dbsave': 'empty',
  },
  'sqlite-dump': {
    ...NOTES,
    'restore../data': 'empty',
    'restore.cms.sqlite': '/homepage_backup_*.sql.gz',
    'restore.cms.at': '/data/notes.db',
  },
  'sqlite-gzip': { ...NOTES, 'restore.db': 'empty', 'restore.web.sqlite': '/*.sqlite3.gz' },
  'sqlite-in-tar': { ...NOTES, 'restore.trainer_data': '/' },
  'day-first': {
    ...NOTES,
    'restore.chat-db': 'empty',
    'restore.chat.sqlite': '/radiochat-*.db',
    'restore.chat.at': '/data/notes.db',
  },
};
