import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { resetPassword } from '../../../../../src/pipeline/restore/recoveries/reset-password.ts';
import type { Swarm } from '../../../../../src/lab/swarm/swarm.ts';
import { failureOf } from '../../../../support/method-lab.ts';
import { runbookOf } from '../../../../support/runbook.ts';

/** A server with the rules of the usual image: a password is asked for only at the address of its container. */
const serverThatRefuses = {
  taskContainer: async () => ({ node: { name: 'manager-1' }, id: 'database' }),
  async execInTask(_service: string, argv: readonly string[]) {
    const line = argv.join(' ');
    if (line.includes('current_user') && !/ -h (127\.0\.0\.1|localhost) /.test(line))
      throw new Error('password authentication failed for user "app"');
    return 'app\n';
  },
} as unknown as Swarm;

const RESET = {
  swarm: serverThatRefuses,
  service: 'shop_database',
  user: 'postgres',
  role: 'app',
  file: '/run/secrets/app_password',
  database: 'shop',
};

test('notices that the server refuses the password, which it does not ask for at 127.0.0.1', async () => {
  expect(await failureOf(resetPassword(RESET))).toMatchObject({ code: 'password-refused', blame: 'finding' });
});

test('prints a command that finds the container of this service only, and names no password', async () => {
  const [line = ''] = await runbookOf(() => resetPassword(RESET).catch(() => undefined));
  // What a shell with these two programs does.
  const programs = `docker() { case $1 in ps) echo "$3" >&2; echo id;; exec) shift 3; cat; echo "$*";; esac; }`;
  const script = `${programs}; ${line.replace('manager-1: ', '')}`;
  const { stdout, stderr } = await promisify(execFile)('sh', ['-c', script]);
  expect(stderr).toBe('label=com.docker.swarm.service.name=shop_database\n');
  expect(stdout.split('\n')).toEqual([
    '\\set password `cat /run/secrets/app_password`',
    `ALTER ROLE "app" PASSWORD :'password';`,
    'psql -XAtq -v ON_ERROR_STOP=1 -U postgres -d postgres -f -',
    '',
  ]);
});
