// Copies a fixture project to a git repository in which it can be drilled.
import { appendFile, cp, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { cached, keyOf } from '../../../../src/lab/image/cache.mjs';
import { writeImageArchive } from '../../../support/image-archive.ts';
import type { Edit, Job } from './job.ts';

export interface Project {
  /** The name of the directory and of the drill: `shop`, or `shop-gaps`. */
  readonly name: string;
  readonly path: string;
  readonly drillFile: string;
}

/** @param change `gaps` for all of the job's gaps, or the name of a variant */
export async function writeProject(parent: string, job: Job, change?: string): Promise<Project> {
  const name = change === undefined ? job.name : `${job.name}-${change}`;
  const path = join(parent, name);
  await cp(join(import.meta.dirname, '../projects', job.name), path, { recursive: true });
  for (const edit of change === undefined ? [] : editsOf(job, change)) await apply(edit, path);

  const drillFile = join(path, `drills/${name}.drill.yml`);
  await rename(join(path, `drills/${job.name}.drill.yml`), drillFile);
  if (job.images.length > 0) await appendFile(drillFile, `images: ${await imageArchive(job)}\n`);
  await commit(path);
  return { name, path, drillFile };
}

function editsOf({ name, gaps, variants }: Job, change: string): readonly Edit[] {
  const edits =
    change === 'gaps' ? gaps && Object.values(gaps).flatMap((gap) => gap.edits) : variants?.[change];
  if (!edits) throw new Error(`${name}: no variant is called ${change}`);
  return edits;
}

async function apply(edit: Edit, project: string): Promise<void> {
  const file = join(project, edit.file);
  if ('append' in edit) return appendFile(file, `${edit.append}\n`);
  const parts = (await readFile(file, 'utf8')).split(edit.replace);
  if (parts.length !== 2)
    throw new Error(`${file}: expected "${edit.replace}" once, got ${parts.length - 1}`);
  return writeFile(file, parts.join(edit.by));
}

const imageArchive = ({ images }: Job): Promise<string> =>
  cached(`test-images/${images[0]?.base.role}@${keyOf(images)}`, (path) => writeImageArchive(images, path));

async function commit(cwd: string): Promise<void> {
  const author = ['-c', 'user.name=Owner', '-c', 'user.email=owner@example.org'];
  await execa('git', ['init'], { cwd });
  await execa('git', ['add', '.'], { cwd });
  await execa('git', [...author, 'commit', '--allow-empty', '--message', 'Add the project'], { cwd });
}
