// A temporary project for tests of backup job drills.
import { mkdir, mkdtemp, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll } from 'vitest';
import { stringify } from 'yaml';

interface JobProject {
  readonly home: string;
  /** Writes an object as YAML. @returns the file's path */
  readonly write: (name: string, content: string | object) => Promise<string>;
}

/** It is removed after the last test of the calling file. */
export async function createJobProject(): Promise<JobProject> {
  const home = await realpath(await mkdtemp(join(tmpdir(), 'swarm-drill-test-')));
  afterAll(() => rm(home, { recursive: true }));
  await mkdir(join(home, 'drills'));
  return {
    home,
    async write(name, content) {
      const file = join(home, name);
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, typeof content === 'string' ? content : stringify(content));
      return file;
    },
  };
}
