// Runs the drills of fixture projects with the real command.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll } from 'vitest';
import type { Report } from '../../../../src/report/schema.ts';
import { MAIN } from '../../../support/program.ts';
import type { Project } from './write-project.ts';

interface Drilled {
  readonly exitCode: number | undefined;
  readonly output: string;
  readonly report: Report;
}

/** Creates a directory that is removed after the last test of the calling file. */
export async function projectsDirectory(): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), 'swarm-drill-backup-jobs-'));
  afterAll(() => rm(path, { recursive: true, force: true }));
  return path;
}

/** Runs in the project, so each run sees the history of the earlier ones. */
export async function drill({ name, path }: Project): Promise<Drilled> {
  const { exitCode, all } = await execa(process.execPath, [MAIN, 'run'], {
    cwd: path,
    reject: false,
    all: true,
  });
  const text = await readFile(join(path, 'reports/latest', name, 'report.json'), 'utf8').catch(
    (cause: unknown) => {
      throw new Error(`the drill has no report:\n${all}`, { cause });
    },
  );
  return { exitCode, output: all, report: JSON.parse(text) as Report };
}
