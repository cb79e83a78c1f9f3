// The ways to back up a database whose verdict depends on timing, twice each. `TURNS=10` tries each ten times.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { WAYS } from '../../support/busy-jobs.ts';
import { createJobProject } from '../../support/job-project.ts';
import { MAIN, WITH_SOURCES } from '../../support/program.ts';

const { home, write } = await createJobProject();

const TURNS = Number(process.env['TURNS'] ?? 2);

/** Of an unsafe way, which may be lucky in one of ten tries. */
const MOST_TURNS = Math.max(1, TURNS - Math.ceil(TURNS / 10));

const LEAST: Partial<Record<keyof typeof WAYS, number>> = {
  'maria-skip-locks': MOST_TURNS,
  'pg-tar': MOST_TURNS,
  'maria-tar': MOST_TURNS,
  'pg-paused': TURNS,
  'pg-frozen': TURNS,
  'maria-locked': TURNS,
  'maria-dump': TURNS,
  'pg-each-table': MOST_TURNS,
  'maria-each-table': MOST_TURNS,
  'pg-dump': TURNS,
  'maria-transaction': TURNS,
};

const COMPOSE = `
name: shop
services:
  postgres:
    image: postgres:17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: made-up }
    volumes: ['postgres:/var/lib/postgresql/data']
  mariadb:
    image: mariadb:11.8
    command: --innodb-log-file-size=16M
    environment: { MARIADB_ROOT_PASSWORD: made-up, MARIADB_DATABASE: shop }
    volumes: ['mariadb:/var/lib/mysql']
volumes: { postgres: {}, mariadb: {} }
`;

const DRILL = `
import { backupDrill } from 'swarm-drill';
export default backupDrill({
  compose: '../compose.yml',
  seed: (app) => (globalThis as any).repeat(app, ${JSON.stringify(Object.keys(LEAST))}, ${TURNS}),
  backup: { in: 'postgres', command: 'true' },
  from: { directory: '/srv/backups' },
  restore: { postgres: { postgres: '/db.sql' }, mariadb: { mariadb: '/db.sql' } },
});`;

test('a safe way is never red, and an unsafe one is missed at most once in ten tries', async () => {
  await write('compose.yml', COMPOSE);
  // A drill file would compile the sources once more. Loaded first, the helper shares the program's modules.
  const helper = await write(
    'repeat.mjs',
    `globalThis.repeat = (await import('${import.meta.dirname}/support/repeat.ts')).repeat;`,
  );
  await write('drills/repeat.drill.ts', DRILL);
  const { all } = await execa(process.execPath, [MAIN, 'run'], {
    env: { NODE_OPTIONS: [...WITH_SOURCES, '--import', helper].join(' ') },
    cwd: home,
    reject: false,
    all: true,
  });
  const seen = (await readFile(join(home, 'seen'), 'utf8').catch(() => '')).split('\n');
  for (const [name, least] of Object.entries(LEAST)) {
    const right = seen.filter((line) => line === `${name} ${WAYS[name as keyof typeof WAYS].sees.join()}`);
    expect(right.length, `${name}\n${seen.join('\n')}\n${all}`).toBeGreaterThanOrEqual(least);
  }
});
