// From a compose file to a verdict, with `init --job` and `run`: a real Miniflux with a backup sidecar, and a fresh clone.
import { existsSync } from 'node:fs';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, test } from 'vitest';
import { cached, keyOf } from '../../src/lab/image/cache.mjs';
import { MINIFLUX_IMAGES } from '../applications/miniflux/image.ts';
import { writeImageArchive } from '../support/image-archive.ts';
import { createJobProject } from '../support/job-project.ts';
import { needs } from '../support/needs.ts';
import { MAIN } from '../support/program.ts';

const { home, write } = await createJobProject();
const swarmDrill = (...words: string[]) =>
  execa(process.execPath, [MAIN, ...words], { cwd: home, reject: false, all: true });

async function edit(name: string, from: string, to: string): Promise<void> {
  const text = await readFile(join(home, name), 'utf8');
  expect(text).toContain(from);
  await write(name, text.replace(from, to));
}

const DRILL = 'drills/feeds-job.drill.yml';

describe('the drill that init writes for Miniflux', needs('root', 'restic'), () => {
  beforeAll(async () => {
    await cp(join(import.meta.dirname, '../applications/miniflux/project'), home, { recursive: true });
    expect((await swarmDrill('init', 'feeds.yml', '--job', 'backup')).exitCode).toBe(0);
    await edit(DRILL, 'TODO-value', "'postgres://miniflux:only-for-tests@db/miniflux?sslmode=disable'");
    await edit(DRILL, '# seed:', 'seed:');
    // A user's images come from a registry.
    const images = await cached(`test-images/miniflux@${keyOf(MINIFLUX_IMAGES)}`, (path) =>
      writeImageArchive(MINIFLUX_IMAGES, path),
    );
    await edit(DRILL, '\nbackup:', `\nimages: ${images}\nbackup:`);
  });

  test('is green, with the password of an external secret and a seed script in a read-only container', async () => {
    const { exitCode, all } = await swarmDrill('run', 'feeds-job');
    expect(exitCode, all).toBe(0);
    expect(all).not.toContain('only-for-tests');
  });
});

describe('a fresh clone without its env file and its secret', needs('root'), () => {
  test.for([
    ['compose', 'docker compose exec -T db'],
    ['stack', 'docker exec "$(docker ps -qf label=com.docker.swarm.service.name=desk_db)"'],
  ] as const)('is green with the test values that init writes, as %s', async ([kind, exec]) => {
    const cwd = join(home, kind, 'desk');
    const put = (name: string, content: string | object) => write(join(kind, 'desk', name), content);
    const db = {
      image: 'postgres:17',
      env_file: '.env',
      environment: { POSTGRES_DB: '${DATABASE}', POSTGRES_PASSWORD_FILE: '/run/secrets/db_password' },
      secrets: ['db_password'],
      volumes: ['db:/var/lib/postgresql/data', './seed.sql:/docker-entrypoint-initdb.d/seed.sql:ro'],
    };
    const secrets = { db_password: { file: './secrets/db_password' } };
    await put('compose.yml', { services: { db }, volumes: { db: {} }, secrets });
    await put('seed.sql', 'create table tickets as select generate_series(1, 20) as id;');
    await put('.env.example', 'POSTGRES_USER=clerk\nDATABASE=desk\n');
    await put('package.json', '{}');
    await put('drills/.gitkeep', '');
    await put('.gitignore', '.env\nsecrets/\n');
    await put(
      'backup.sh',
      `#!/bin/bash\nset -euo pipefail\n. ./.env\ntest -s secrets/db_password\n${exec} pg_dump -U "$POSTGRES_USER" "$DATABASE" >/mnt/nas/new\nmv /mnt/nas/new "/mnt/nas/desk-$(date +%F).sql"\n`,
    );
    await execa('git', ['init', '--quiet'], { cwd });
    const inClone = (...words: string[]) =>
      execa(process.execPath, [MAIN, ...words], { cwd, reject: false, all: true });
    expect((await inClone('init', 'compose.yml', '--job', 'backup.sh')).all).not.toContain('fill these in');
    const drill = await readFile(join(cwd, 'drills/desk-job.drill.yml'), 'utf8');
    expect(drill).toMatch(new RegExp(`^${kind}:`, 'm'));
    await put('drills/desk-job.drill.yml', `${drill}copied-away: /mnt/nas is a share\n`);
    const { exitCode, all } = await inClone('run', 'desk-job');
    expect(exitCode, all).toBe(0);
    expect(['.env', 'secrets'].filter((name) => existsSync(join(cwd, name)))).toEqual([]);
  });
});
