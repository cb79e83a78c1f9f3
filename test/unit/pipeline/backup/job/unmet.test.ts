// A script of the host that fails for lack of what only production has is inconclusive. Any other failure stays red.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { listHostCalls } from '../../../../../src/pipeline/backup/job/host-calls.ts';
import { JobOutput } from '../../../../../src/pipeline/backup/job/output.ts';
import { blameUnmet, listUnmet } from '../../../../../src/pipeline/backup/job/unmet.ts';
import { createJobProject } from '../../../../support/job-project.ts';

const { home, write } = await createJobProject();
await write('own.env', 'OWN=1');

function fail(text: string, printed: string): unknown {
  const calls = listHostCalls({ file: join(home, 'job.sh'), text, project: home });
  const provided = { base: join(home, 'drills'), root: home, variables: ['GIVEN'], paths: ['/mnt/nas'] };
  const output = new JobOutput('the job');
  output.set('manager-1', printed);
  return blameUnmet(output.failure(1), listUnmet(text, calls, { ...provided, hasArguments: false }));
}

test.for([
  [': "${DATABASE_URL:?is required}"', 'job.sh: line 1: DATABASE_URL: is required', '`env: { DATABASE_URL:'],
  ['DB="${DB}"; [ -n "$DB" ] || exit 1', 'Set DB first', '`env: { DB:'],
  ['cd "$1"', 'job.sh: line 1: $1: unbound variable', '`arguments:'],
  ['[ $# = 1 ] || usage', 'Usage: job.sh <directory>', '`arguments:'],
  ['. ./secrets.env', 'job.sh: line 1: ./secrets.env: No such file', '`env-files: { ../secrets.env:'],
  ['[ -s ~/.config/key ] || exit 1', 'no key in /root/.config/key.', '`place: { /root/.config/key:'],
  ['export RESTIC_PASSWORD_FILE=/etc/pw; restic init', 'Fatal: /etc/pw does not exist', '`place: { /etc/pw:'],
] as const)('is inconclusive for %s', ([text, printed, line]) => {
  expect(fail(text, printed)).toMatchObject({ blame: 'lab', hint: expect.stringContaining(line) as string });
});

test.for([
  ['pg_dump "$DATABASE_URL"', 'pg_dump: error: permission denied'],
  ['pg_dump "$DATABASE_URL"', '+ echo DATABASE_URL\npg_dump: error: permission denied'],
  ['. ./own.env; echo "$GIVEN $OWN ${OTHER:-1}"', 'GIVEN, OWN or OTHER in ./own.env is wrong'],
  ['[ -n "${HOOK:-}" ] || echo HOOK is not set', 'HOOK is not set\npg_dump: error: no such database'],
  ['pg_dump 2>&1 | tee -a /var/log/job.log', 'Backup failed, see /var/log/job.log'],
  ['cd "${1:-.}"; echo Disk usage', 'Disk usage: 41%\nUsage:  docker exec CONTAINER'],
  ['cd "${1:-.}"; sh -c pg_dumpp', 'sh: 1: pg_dumpp: not found'],
  ['SIZE=$(wc -c <x); [ "$SIZE" -gt 0 ]', 'SIZE is 0'],
  ['test -s /mnt/nas/db.sql', '/mnt/nas/db.sql is empty'],
  ['mkdir /staging; test -s /staging/db.sql', '/staging/db.sql is empty'],
  ['docker exec web tar c /srv/uplods', 'tar: /srv/uplods: No such file'],
  ['tar c uplods', 'tar: uplods: No such file'],
] as const)('stays red for %s, which prints %s', ([text, printed]) => {
  expect(fail(text, printed)).toMatchObject({ blame: 'finding' });
});
