// The images that the jobs of `ci init` keep for the next night: all of them or none, and a damaged file keeps no night from starting.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parse } from 'yaml';
import { renderTemplates } from '../../src/records/nights/ci/init.ts';
import type { CiKind } from '../../src/records/nights/ci/kinds.ts';
import { PLAN } from '../support/ci-plan.ts';
import { ACTION, ACTION_PATH } from '../support/github-job.ts';
import { needs } from '../support/needs.ts';

/** `docker save` of an engine that dies when the file DIES exists, and `docker load`, which refuses what is not whole. */
const DOCKER = `#!/bin/sh
case "$*" in
  *Repository*) if [ -e "$HOME/PULLED" ]; then echo shop:1; fi ;;
  save*) echo begin; if [ -e "$HOME/DIES" ]; then echo 'no space left on device' >&2; exit 1; fi; echo end ;;
  load*) grep -q end ;;
esac
`;

let home: string;
let images: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  images = join(home, 'swarm-drill-images.tar.zst');
  await writeFile(join(home, 'images-before'), '');
  await mkdir(join(home, 'bin'));
  await writeFile(join(home, 'bin/docker'), DOCKER);
  await chmod(join(home, 'bin/docker'), 0o755);
});
afterEach(() => rm(home, { recursive: true }));

/** Runs a script as the CI system does. @returns its exit code, and the outputs of the step */
async function run(kind: CiKind, script: string) {
  const output = join(home, 'output');
  await writeFile(output, '');
  const path = `${home}/bin:${process.env['PATH']}`;
  const env = {
    PATH: path,
    HOME: home,
    RUNNER_TEMP: home,
    GITHUB_OUTPUT: output,
    IMAGES: images,
    GITHUB_ACTION_PATH: ACTION_PATH,
  };
  // A runner of GitLab sets `pipefail`, and one of GitHub does not.
  const flags = kind === 'github' ? ['-e'] : ['-eo', 'pipefail'];
  const { status } = spawnSync('bash', [...flags, '-c', script], { env, stdio: 'ignore' });
  return { status, output: await readFile(output, 'utf8') };
}

function ofGitHub(): [string, string] {
  const scriptOf = (start: string): string =>
    ACTION.runs.steps.find(({ name }) => name?.startsWith(start))?.run ?? '';
  return [scriptOf('Load images'), scriptOf('Save images')];
}

function ofGitLab(text: string): [string, string] {
  const { '.swarm-drill': job } = parse(text) as Record<
    string,
    Record<'before_script' | 'after_script', string[]>
  >;
  const load = job?.before_script.filter((line) => line.includes('docker load')) ?? [];
  // The file is dropped on Sundays.
  const save = job?.after_script.filter((line) => !line.includes('date')) ?? [];
  return [load.join('\n'), save.join('\n')];
}

test.each(['github', 'gitlab'] as const)(
  'the jobs of %s keep no part of the images, and drop a damaged file',
  needs('zstd'),
  async (kind) => {
    const [text = ''] = (await renderTemplates(kind, home, PLAN)).values();
    const [load, save] = kind === 'github' ? ofGitHub() : ofGitLab(text);
    expect(await run(kind, load)).toEqual({ status: 0, output: '' });
    await writeFile(join(home, 'PULLED'), '');
    await writeFile(join(home, 'DIES'), '');
    // GitHub keeps the file only if the step says so, GitLab if it is there.
    const { output } = await run(kind, save);
    expect(kind === 'github' ? output !== '' : existsSync(images)).toBe(false);

    await rm(join(home, 'DIES'));
    expect(await run(kind, save)).toEqual({ status: 0, output: kind === 'github' ? 'saved=true\n' : '' });
    expect(await run(kind, load)).toEqual({ status: 0, output: kind === 'github' ? 'loaded=true\n' : '' });
    expect(existsSync(images)).toBe(true);

    await writeFile(images, (await readFile(images)).subarray(0, 12));
    expect(await run(kind, load)).toEqual({ status: 0, output: '' });
    expect(existsSync(images)).toBe(false);
  },
);
