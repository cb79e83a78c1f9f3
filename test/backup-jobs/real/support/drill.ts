// Runs the drills of fixture projects with the real command.
import { appendFile, mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll } from 'vitest';
import type { Report } from '../../../../src/pipeline/report/schema.ts';
import { MAIN } from '../../../support/program.ts';
import type { Project } from './write-project.ts';

export interface Run {
  readonly exitCode: number | undefined;
  readonly output: string;
  readonly readReport: (drill: string) => Promise<Report>;
}

/** Creates a directory that is removed after the last test of the calling file. */
export async function projectsDirectory(): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), 'swarm-drill-backup-jobs-'));
  afterAll(() => rm(path, { recursive: true, force: true }));
  // With this, it counts as a project, and one command can run all drills below it.
  await mkdir(join(path, 'drills'));
  return path;
}

/** Runs the drills of several projects in one lab. @param cwd a directory that contains them all */
export const drillAll = (cwd: string, projects: readonly Project[]): Promise<Run> =>
  run(
    cwd,
    projects.map(({ drillFile }) => drillFile),
  );

/** Gives the project `disaster: all`, and runs some of these drills. @param failures such as `volume-removed.db` */
export async function drillFailures(
  { name, path, drillFile }: Project,
  failures: readonly string[],
): Promise<Run> {
  await appendFile(drillFile, 'disaster: all\n');
  return run(
    path,
    failures.map((failure) => `${name}.${failure}`),
  );
}

async function run(cwd: string, drills: readonly string[]): Promise<Run> {
  const args = [MAIN, 'run', ...drills];
  const { exitCode, all: output } = await execa(process.execPath, args, { cwd, reject: false, all: true });
  const readReport = async (name: string): Promise<Report> => {
    const file = join(cwd, 'reports/latest', name, 'report.json');
    const text = await readFile(file, 'utf8').catch((cause: unknown) => {
      throw new Error(`${name} has no report:\n${output}`, { cause });
    });
    return JSON.parse(text) as Report;
  };
  return { exitCode, output, readReport };
}
