// A real Miniflux with a backup sidecar, from its compose file to a verdict: `init --job`, two edits, `run`.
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
