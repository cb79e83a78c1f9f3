// What a report shows of a backup job's output.
import { afterEach, expect, test } from 'vitest';
import { showFixtures } from '../../../../src/support/redaction/fixtures.ts';
import { redactJobOutput } from '../../../../src/support/redaction/job-output.ts';
import {
  forgetKnown,
  knowEnvValues,
  knowNames,
  knowSecrets,
} from '../../../../src/support/redaction/names.ts';
import { harmless } from '../../../../src/support/redaction/sentence.ts';
import { PERSON } from '../../../../src/terminal/audience.ts';

afterEach(() => {
  forgetKnown();
  showFixtures(false);
});

const WITH_PASSWORDS = [
  'mysqldump --password=Planted0 --password Planted1 -pPlanted2 shop',
  "mysqldump --password 'Planted one' -p'two Planted' -p12345678Planted",
  'mongodump -u backup -p Planted --authenticationDatabase admin',
  "curl -u backup:Planted -H 'Authorization: Bearer Planted' -H 'X-Api-Key: Planted'",
  "curl --user 'backup:a Planted' -ubackup:Planted --user=backup:Planted -H PRIVATE-TOKEN:Planted",
  'curl -H Authorization: Basic Planted',
  'rclone copy --s3-secret-access-key Planted /out remote:',
  'openssl enc -pass pass:Planted',
];

test.for(WITH_PASSWORDS)('hides the passwords of %s, traced or echoed', (command) => {
  showFixtures(true);
  for (const prefix of ['+ ', '++ ', '', '[03:00] running: ', '+backup.sh:12: '])
    expect(redactJobOutput(prefix + command)).not.toContain('Planted');
  expect(harmless(`failed: ${command}`)).not.toContain('Planted');
});

test.for([
  ['+ redis-cli -a Planted save', '+ redis-cli -a … …'],
  ['+ HOOK=Planted', '+ HOOK=…'],
  ['+ curl -fsS https://chat.example/services/Planted', '+ curl -f… https://…/services/…'],
  [
    '+ tar -czf /out/files-2026-12-20.tar.gz -C /data .',
    '+ tar -czf /out/files-2026-12-20.tar.gz -C /data .',
  ],
])('redacts the traced %s like any command', ([line = '', shown]) => {
  showFixtures(true);
  expect(redactJobOutput(line)).toBe(shown);
});

test.for([
  'pg_dump: error: connection to server at "db" (10.0.1.3), port 5432 failed: Connection refused',
  'running mkdir -p /out/daily && cp -pr /data /out && find /out -prune -print',
  'running docker run -u 33:33 -p 8080:80 and pg_dump -p5432 --no-password --clean',
  'Fatal: --password-file /run/secrets/restic does not exist',
  '-rw-r--r-- 1 root root 4096 Dec 20 03:00 shop-prod.sql.gz',
])('keeps %s', (line) => {
  expect(redactJobOutput(line)).toBe(line);
});

test('hides each value of a private env file that has eight characters or more, and shows it in a terminal', () => {
  knowNames(['shop_live']);
  knowSecrets(['inner-password']);
  knowEnvValues([
    '7 chars',
    'eight888',
    '/mnt/private',
    'shop_live',
    'db://inner-password/Planted',
    'first line\nsecond line',
  ]);
  const printed =
    '7 chars xeight888x\nto /mnt/private of shop_live\ndb://inner-password/Planted\nsecond line';
  expect(redactJobOutput(printed)).toBe('7 chars x…x\nto … of …\n…\n…');
  expect(PERSON.show(redactJobOutput('cannot write to /mnt/private: disk full'))).toBe(
    'cannot write to /mnt/private: disk full',
  );
});

test("hides such values in a service's log too, except the names of the compose files", () => {
  showFixtures(true);
  knowNames(['shop_live']);
  knowEnvValues(['shop_live', 'https://chat.example/Planted']);
  expect(harmless('shop_live: cannot reach https://chat.example/Planted')).toBe('shop_live: cannot reach …');
});
