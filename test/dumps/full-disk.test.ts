// Drills on a small disk, and in a lab that somebody else damages: the machine keeps free space, and no backup is blamed.
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { stringify } from 'yaml';
import { connect } from '../../src/lab/engine/connect.ts';
import { PART_LABEL } from '../../src/lab/labels.ts';
import { openLab } from '../../src/lab/open.ts';
import { cacheDirectory } from '../../src/support/cache-directory.mjs';
import { PYTHON, WEB } from '../compose/support/projects.ts';
import { needs } from '../support/needs.ts';
import { watchDrill } from '../support/watched.ts';
import { openProject, outcome } from './support/project.ts';
import { openSmallDisk } from './support/small-disk.ts';

const MB = 1e6;
const FREE = 500 * MB;
const STOPPED = /^inconclusive: the disk is almost full, so the drill was stopped: /;
const PATIENT = { timeout: 180_000, interval: 20 };

/** Writes `postgres-$0.sql.zst`, which unpacks to $1 MB. */
const DUMP = String.raw`v=$(printf %01000d 0)
{ printf -- '--\n-- PostgreSQL database dump\n--\n-- Dumped by pg_dump version 17.4\nCREATE TABLE public.t (v text);\nCOPY public.t (v) FROM stdin;\n'
  yes $v | head -n $(($1 * 1000)); printf -- '\\.\n-- PostgreSQL database dump complete\n'; } | zstd -q >postgres-$0.sql.zst`;

const project = await openProject();
const usualCache = cacheDirectory();
let disk: Awaited<ReturnType<typeof openSmallDisk>>;

/** A web server with a volume. @param first what its container runs before the server */
async function writeProject(name: string, { first = ':', megabytes = 1 }): Promise<void> {
  const command = ['sh', '-c', `${first}; exec python -c "$$0"`, WEB];
  const web = { image: PYTHON, init: true, command, volumes: ['media:/media'] };
  await project.write(`${name}/compose.yml`, stringify({ services: { web }, volumes: { media: null } }));
  await project.write(`srv/${name}/media/note.txt`, 'a note');
  const files = 'for n in $(seq $0); do yes $n | head -c 1000000 >$n.txt; done';
  await execa('sh', ['-ec', files, String(megabytes)], { cwd: join(project.path, `srv/${name}/media`) });
  const drill = {
    compose: `../${name}/compose.yml`,
    from: { directory: `../srv/${name}` },
    restore: { media: { files: '/media' } },
    expect: [{ http: 'web:8080/note.txt' }],
  };
  await project.write(`drills/${name}.drill.yml`, stringify(drill));
}

const run = (...args: string[]) => project.swarmDrill('run', ...args, '--jobs', '1');
const outcomeOf = async (drill: string): Promise<string> => outcome(await project.report(drill));

function untilPhase(phase: string, reports: string): Promise<unknown> {
  const words = ['-rqs', '--include=journal.jsonl', `"phase":"${phase}"`, reports];
  return vi.waitFor(() => execa('grep', words, { cwd: project.path }), { ...PATIENT, interval: 200 });
}

async function removePart(host: string, part: string): Promise<void> {
  const { containers } = connect(host);
  const [found] = await containers.list({ filters: { label: [`${PART_LABEL}=${part}`] } });
  await containers.remove(found?.Id ?? '');
}

/** The neighbour never fails, and the space is free again afterwards. */
async function runBesideNeighbour(...args: string[]): Promise<string> {
  await disk.leave(FREE);
  const { errors, least, exitCode, output } = await disk.besideNeighbour(() => run(...args));
  console.log(`${args.join(' ')}: at least ${Math.round(least / MB)} of ${FREE / MB} MB stayed free`);
  expect({ errors, exitCode }, output).toEqual({ errors: 0, exitCode: 2 });
  expect(await disk.free()).toBeGreaterThan(FREE - 20 * MB);
  return output;
}

describe('on a small disk', needs('root', 'Linux', 'mke2fs', 'zstd', 'python3'), () => {
  beforeAll(async () => {
    disk = await openSmallDisk();
    vi.stubEnv('SWARM_DRILL_CACHE', disk.path);
    await execa('sh', ['-ec', DUMP, 'small', '20'], { cwd: project.path });
    await execa('sh', ['-ec', DUMP, 'large', String((3 * FREE) / MB)], { cwd: project.path });
    await writeProject('fits', { megabytes: 300 });
    await writeProject('too-large', { megabytes: 600 });
    await writeProject('zeros', { first: 'dd if=/dev/zero of=/media/zeros bs=4M' });
    await writeProject('later', { first: '(sleep 25; dd if=/dev/zero of=/zeros bs=4M) & :' });
    await writeProject('slow', { first: 'sleep 600' });
    // Unpacks the images.
    await run('postgres-small.sql.zst', 'fits');
  });
  afterAll(async () => {
    vi.unstubAllEnvs();
    await disk[Symbol.asyncDispose]();
  });

  test('a backup that fits is recovered', async () => {
    await disk.leave(FREE);
    const { exitCode, output } = await run('fits');
    expect(exitCode, output).toBe(0);
  });

  test('no node starts for files that do not fit', async () => {
    const output = await runBesideNeighbour('too-large');
    expect(await outcomeOf('too-large')).toMatch(
      /^inconclusive: not enough disk space: the drill needs at least 6\d\d MB in the cache directory \S+, which has \d+ MB free$/,
    );
    expect(output).toMatch(/set\s+`part: 100MB`\s+in\s+`restore.media`/);
    expect(await readdir(join(project.path, 'reports/latest/too-large/logs'))).not.toContain(
      'manager-1-1.log',
    );
  });

  test('an archive that is copied to the cache is stopped, too', needs('zip', '7-Zip'), async () => {
    const pack =
      'truncate -s 700M padding; zip -q -0 -m media.zip padding; zstd -q --rm media.zip -o srv/fits/media.tar.zst';
    await execa('sh', ['-ec', pack], { cwd: project.path });
    const drill = {
      compose: '../fits/compose.yml',
      from: { archives: '../srv/fits/*.zst' },
      restore: { media: { files: '/' } },
    };
    await project.write('drills/zipped.drill.yml', stringify(drill));
    await runBesideNeighbour('zipped');
    expect(await outcomeOf('zipped')).toMatch(STOPPED);
  });

  test('a dump that unpacks to three times the free space is stopped, and not kept', async () => {
    const output = await runBesideNeighbour('postgres-large.sql.zst', '--keep').finally(async () => {
      for (const lab of await readdir(join(disk.path, 'running')))
        await project.swarmDrill('clean', '--lab', lab);
    });
    expect(await outcomeOf('postgres-large-dump')).toMatch(STOPPED);
    expect(output).toContain('SWARM_DRILL_CACHE');
  });

  test('a disk that somebody else fills is not blamed on the backup', async () => {
    await disk.leave();
    const running = run('postgres-large.sql.zst');
    const before = await disk.free();
    await vi.waitUntil(async () => (await disk.free()) < before - 300 * MB, PATIENT);
    await disk.leave(0);
    expect((await running).exitCode).toBe(2);
    expect(await outcomeOf('postgres-large-dump')).toMatch(STOPPED);
  });

  test('`watch` stops a service that fills the disk between two saves', async () => {
    await disk.leave(FREE);
    await using watched = await watchDrill('later', project.path);
    const { errors, printed } = await disk.besideNeighbour(async () => ({
      printed: await watched.until(/the disk is almost full/),
    }));
    expect(printed).toMatch(/recovered.*this took/);
    expect(errors).toBe(0);
    await vi.waitUntil(async () => (await disk.free()) > FREE - 20 * MB, PATIENT);
  });

  test('the data root of an ordinary engine is watched, and its containers too', async () => {
    await disk.leave();
    await using lab = await openLab({ images: [], engine: 'embedded' });
    vi.stubEnv('SWARM_DRILL_CACHE', usualCache);
    const engine = ['--engine', lab.host];
    const running = run('slow', ...engine, '--reports', 'of-engine');
    await untilPhase('first-response', 'of-engine');
    await removePart(lab.host, 'manager-1-1');
    await running;
    expect(outcome(await project.report('slow', 'of-engine'))).toBe(
      "inconclusive: the lab's container manager-1-1 was stopped or removed from outside the drill",
    );

    await runBesideNeighbour('zeros', ...engine);
    expect(await outcomeOf('zeros')).toMatch(new RegExp(`${STOPPED.source}the data root /var/lib/docker of`));
  });
});
