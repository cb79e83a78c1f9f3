import { expect, test } from 'vitest';
import { POSTGRES_ARCHIVING } from '../../../../src/databases/postgres/archiving.ts';

const { isSetIn, turnOff } = POSTGRES_ARCHIVING;

test.for([
  'postgres -c archive_mode=on',
  'postgres --archive-mode=always',
  'postgres -c archive_mode=${ARCHIVE}',
  "port = 5432\r\narchive_mode = 'on'\t# enables archiving\r\n",
  'archive_mode on',
  'psql -c "ALTER SYSTEM SET archive_mode TO \'on\'"',
  "sed -i 's/#archive_mode = off/archive_mode = on/' postgresql.conf",
  'POSTGRESQL_EXTRA_FLAGS=-c archive_mode=on',
])('finds archiving in %j', (text) => expect(isSetIn(text)).toBe(true));

test.for([
  'postgres -c wal_level=replica',
  'postgres -c archive_mode=off -c archive_command=true',
  '#archive_mode = off\t\t# enables archiving; off, on, or always',
  '  # archive_mode = on',
  "archive_mode = 'off'",
  'CREATE TABLE boards (archive_mode boolean)',
])('finds none in %j', (text) => expect(isSetIn(text)).toBe(false));

const OFFICIAL = ['docker-entrypoint.sh'];
const OFF = ['-c', 'archive_mode=off'];

test.for([
  [['postgres'], ['postgres', ...OFF]],
  [
    ['-c', 'config_file=/etc/pg.conf'],
    ['-c', 'config_file=/etc/pg.conf', ...OFF],
  ],
  [
    ['postgres', '-c', 'archive_mode=on'],
    ['postgres', ...OFF],
  ],
  [
    ['sh', '-c', 'cron; exec postgres -c archive_mode="$MODE"'],
    ['sh', '-c', 'cron; exec postgres -c archive_mode=off'],
  ],
  [['/start.sh'], undefined],
] as const)('switches archiving off in the command %j', ([command, changed]) => {
  expect(turnOff({ entrypoint: OFFICIAL, command })?.command).toEqual(changed);
});

test('adds no option to a shell', () => {
  expect(turnOff({ entrypoint: ['/bin/sh'], command: ['-c', 'exec /start.sh'] })).toBeUndefined();
});
