// A restic repository that comes back in parts, night after night, against one whole restore: the times of the restore step, and the estimate.
// `GIB=n`, `FILES=n`, `PART=size` and `NIGHTS=n` set how much; three times `GIB` must be free.
import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, readFile, readlink, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describeProgress } from '../src/drill/describe-part.ts';
import { toolsRecipe } from '../src/lab/image/images.ts';
import type { Report, Step } from '../src/pipeline/report/schema.ts';
import { runProgram } from '../src/support/program/command.ts';
import { writeImageArchive } from '../test/support/image-archive.ts';

const { GIB = '12', FILES = '100000', PART = '450MB', NIGHTS = '40' } = process.env;
const ROOT = process.cwd();
const IMAGE = 'registry.example.com/shop/photos:1';
const IN_ALBUM = 100;
/** Nights in which the repository is out of reach. */
const FAILING = [4, 5, 20];

export async function parts(): Promise<void> {
  await mkdir(join(ROOT, 'reports'), { recursive: true });
  const home = await mkdtemp(join(ROOT, 'reports/parts-'));
  try {
    await measure(home);
  } finally {
    await rm(home, { recursive: true, force: true });
  }
}

async function measure(home: string): Promise<void> {
  const [photos, repository] = [join(home, 'photos'), join(home, 'repository')];
  const restic = (...args: string[]): Promise<string> =>
    runProgram('restic', ['--repo', repository, '--cache-dir', join(home, 'cache'), ...args], {
      env: { RESTIC_PASSWORD: 'bench' },
    });
  const mean = (Number(GIB) * 2 ** 30) / Number(FILES);
  // Albums have files of a fifth to nine fifths of the mean size.
  const albumOf = (index: number): string =>
    join(photos, String(2007 + Math.floor(index / 50)), `album-${index}`);
  for (let index = 0; index < Number(FILES) / IN_ALBUM; index++)
    await addAlbum(albumOf(index), (mean * (1 + 2 * (index % 5))) / 5);
  await writeFile(join(photos, 'index.html'), 'all photos');
  await restic('init');
  await restic('backup', photos);
  await writeProject(home, photos);

  const ofWhole = await drill(home, 'whole');
  if (!ofWhole) throw new Error('the drill of the whole could not start');
  const whole = timeOfRestore(ofWhole);
  console.log(`parts: the whole takes ${whole.toFixed(1)} s`);
  for (let night = 1; night <= Number(NIGHTS); night++) {
    const fails = FAILING.includes(night);
    if (fails) await rename(join(repository, 'config'), join(repository, 'away'));
    const report = await drill(home, 'part');
    if (fails) await rename(join(repository, 'away'), join(repository, 'config'));
    console.log(`night ${night}: ${report ? describeNight(report, whole) : 'nothing was started'}`);
    await addAlbum(join(photos, '2026', `night-${night}`), mean);
    await rm(join(albumOf(night * 7), '0.dng'), { force: true });
    await restic('backup', photos);
  }
}

function describeNight(report: Report, whole: number): string {
  const [fact] = report.stored?.parts ?? [];
  if (!fact) return `${report.verdict}; ${report.reason}`;
  const times =
    fact.estimate &&
    `1/${(whole / timeOfRestore(report)).toFixed(1)} of the whole, estimate ${(fact.estimate.seconds / whole).toFixed(2)} of it`;
  return `${report.verdict}; ${times}; ${describeProgress({ ...fact, never: fact.never.slice(0, 2) })}`;
}

async function addAlbum(folder: string, bytes: number): Promise<void> {
  await mkdir(folder, { recursive: true });
  for (let index = 0; index < IN_ALBUM; index++)
    await writeFile(join(folder, `${index}.dng`), randomBytes(Math.round(bytes)));
}

async function writeProject(home: string, photos: string): Promise<void> {
  const command = ['python3', '-m', 'http.server', '8080', '--directory', '/photos'];
  const web = { image: IMAGE, command, volumes: ['photos:/photos'], ports: ['8080:8080'] };
  await writeFile(join(home, 'shop.yml'), JSON.stringify({ services: { web }, volumes: { photos: {} } }));
  await writeFile(join(home, 'restic.env'), 'RESTIC_PASSWORD=bench\n');
  await writeImageArchive([{ names: [IMAGE], base: toolsRecipe }], join(home, 'images.tar'));
  for (const [name, fields] of Object.entries({ whole: {}, part: { part: PART, always: ['index.html'] } })) {
    const text = JSON.stringify({
      stack: { shop: 'shop.yml' },
      images: 'images.tar',
      from: { restic: 'repository', env: 'restic.env' },
      restore: { photos: { files: photos, ...fields } },
      expect: [{ http: ':8080/', contains: 'all photos' }],
      rto: '1h',
    });
    await writeFile(join(home, `${name}.drill.yml`), text);
  }
}

/** Returns nothing for a run that could not start: `latest` is then that of the night before. */
async function drill(home: string, name: string): Promise<Report | undefined> {
  const reports = join(home, 'reports');
  const findLatest = (): Promise<string | undefined> =>
    readlink(join(reports, 'latest')).catch(() => undefined);
  const before = await findLatest();
  // What the nights before have written is on the disk by then.
  await runProgram('sync', []);
  const run = ['src/cli/start.mjs', 'run', join(home, `${name}.drill.yml`), '--reports', reports];
  // The report has the result.
  await runProgram(process.execPath, run).catch(() => undefined);
  if ((await findLatest()) === before) return undefined;
  return JSON.parse(await readFile(join(reports, 'latest', name, 'report.json'), 'utf8')) as Report;
}

function timeOfRestore({ steps, reason }: Report): number {
  const all = (some: readonly Step[]): Step[] => some.flatMap((one) => [one, ...all(one.parts)]);
  const step = all(steps).find(({ name, ok }) => ok && /^restore (?:a part of )?photos$/.test(name));
  if (!step) throw new Error(`nothing was restored: ${reason}`);
  return step.seconds;
}
