// Sets up and runs an application's drill with the commands that its owner types.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { cached, keyOf } from '../../../src/lab/image/cache.mjs';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { outcome } from '../../compose/support/projects.ts';
import { writeImageArchive } from '../../support/image-archive.ts';
import { MAIN } from '../../support/program.ts';
import type { Application } from './application.ts';

export const imageArchive = ({ name, images }: Pick<Application, 'name' | 'images'>): Promise<string> =>
  cached(`test-images/${name}@${keyOf(images)}`, (path) => writeImageArchive(images, path));

/** Commits the project and runs `init`. The drill stays as proposed, except for its placeholders and images. */
export async function initDrill(cwd: string, application: Omit<Application, 'backUp'>): Promise<void> {
  const { name, store, fillIn = {} } = application;
  const git = (...args: string[]) => execa('git', args, { cwd });
  await git('init');
  await git('add', '.');
  await git('-c', 'user.name=Owner', '-c', 'user.email=owner@example.org', 'commit', '--message', 'Begin');
  await execa(process.execPath, [MAIN, 'init', 'compose.yml', '--compose', ...store], { cwd });
  const file = join(cwd, `drills/${name}.drill.yml`);
  const proposed = await readFile(file, 'utf8');
  const drill = proposed.replaceAll(/TODO-[\w-]+/g, (placeholder) => fillIn[placeholder] ?? placeholder);
  await writeFile(file, `${drill}images: ${await imageArchive(application)}\n`);
}

/** @returns `outcome` is `verdict: reason`, and `json` the text of the report */
export async function runDrill(cwd: string, name: string, ...options: string[]) {
  const { all } = await execa(process.execPath, [MAIN, 'run', ...options], { cwd, reject: false, all: true });
  const json = await readFile(join(cwd, 'reports/latest', name, 'report.json'), 'utf8').catch(
    (cause: unknown) => {
      throw new Error(`the drill has no report:\n${all}`, { cause });
    },
  );
  const report = JSON.parse(json) as Report;
  return { outcome: outcome(report), output: all, report, json };
}
