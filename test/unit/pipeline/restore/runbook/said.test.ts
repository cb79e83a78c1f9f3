// Which part of what a failed command printed may be shown.
import { expect, test } from 'vitest';
import { reasonSaid, withoutPlaced } from '../../../../../src/pipeline/restore/runbook/said.ts';

test.for([
  [
    'docker exec -i db pg_restore -d shop',
    'pg_restore: error: could not open input file\npg_restore: warning: errors ignored on restore: 1',
    'could not open input file',
  ],
  [
    'docker run --rm tar tar -xf /backup/x.tar',
    'tar: /backup/x.tar: Cannot open: No such file or directory\r\ntar: Error is not recoverable: exiting now\r\n',
    'tar: /backup/x.tar: Cannot open: No such file or directory',
  ],
  [
    'docker stack deploy -c x.yml x',
    'Error response from daemon: name conflicts',
    'Error response from daemon: name conflicts',
  ],
  [
    'psql -f data.sql',
    'Anna Smith | anna@shop.example\npsql:data.sql:3: ERROR:  duplicate key (email)=(anna@shop.example)',
    'psql:data.sql:3: ERROR:  duplicate key (email)=(…)',
  ],
  [
    'cat /srv/dumps/*.sql | docker exec --interactive db psql --quiet',
    'ERROR:  relation "orders" does not exist\r\ncat: write error: Broken pipe\r\n',
    'ERROR:  relation "orders" does not exist',
  ],
  [
    'cat shop.sql | psql shop',
    'psql: error: FATAL:  database "shop" does not exist\ncat: write error: Broken pipe',
    'psql: error: FATAL:  database "shop" does not exist',
  ],
  [
    'tar -c /srv/uploads | docker run --rm -i -v x:/x alpine tar -x -C /y',
    "tar: can't change directory to '/y': No such file or directory\ntar: -: Wrote only 4096 of 10240 bytes\ntar: Error is not recoverable: exiting now",
    "tar: can't change directory to '/y': No such file or directory",
  ],
  [
    'rsync -a backup:/srv/uploads /srv',
    'rsync: connection unexpectedly closed: Broken pipe',
    'rsync: connection unexpectedly closed: Broken pipe',
  ],
] as const)('the tool’s own reason: %s', ([line, said, reason]) => {
  expect(reasonSaid(said, line)).toBe(reason);
});

test('a row is none, also if it is the last line', () => {
  expect(reasonSaid('Anna Smith | could not pay\n', 'docker exec db psql -f data.sql')).toBeUndefined();
  expect(reasonSaid('cat: write error: Broken pipe', 'cat shop.sql | psql 2>/dev/null')).toBeUndefined();
  expect(reasonSaid('', 'false')).toBeUndefined();
});

test('what people bring along as a secret is left out', () => {
  expect(withoutPlaced('restore.sh: tulip-key: not found', ['tulip-key'])).toBe('restore.sh: …: not found');
});

test.for([
  'no configuration file provided: not found',
  'open /opt/local.yml: no such file or directory',
  'invalid spec: :/data: empty section between colons',
])('Compose says why without its name: %s', (said) => {
  expect(reasonSaid(said, 'docker compose up')).toContain(said.split(':')[0]);
});
