// An empty project in which a person types commands.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { projectsDirectory } from '../../backup-jobs/real/support/drill.ts';
import { MAIN } from '../../support/program.ts';

/** It is removed after the last test of the calling file. */
export async function openProject() {
  const path = await projectsDirectory();
  return {
    path,
    async write(name: string, content: string | Uint8Array): Promise<void> {
      await mkdir(dirname(join(path, name)), { recursive: true });
      await writeFile(join(path, name), content);
    },
    async swarmDrill(...args: string[]) {
      const { exitCode, all } = await execa(process.execPath, [MAIN, ...args], {
        cwd: path,
        env: { NO_COLOR: '1' },
        reject: false,
        all: true,
      });
      return { exitCode, output: all };
    },
    report: async (drill: string, reports = 'reports'): Promise<Report> =>
      JSON.parse(await readFile(join(path, reports, 'latest', drill, 'report.json'), 'utf8')) as Report,
  };
}

export const outcome = ({ verdict, reason }: Report): string => `${verdict}: ${reason}`;

/** Returns the first two thirds of a file. */
export async function truncated(file: string): Promise<Buffer> {
  const bytes = await readFile(file);
  return bytes.subarray(0, Math.floor((bytes.length * 2) / 3));
}
