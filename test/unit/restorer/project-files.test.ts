// Which of a project's own files a remote machine gets, and how one is written.
import { chmod, mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import type { ProjectFacts, StackFacts } from '../../../src/project/compose/facts.ts';
import { readStack } from '../../../src/project/compose/read-stack.ts';
import { PUT } from '../../../src/restorer/change/project-files.ts';
import { describeCopies, filesToCopy } from '../../../src/restorer/plan/project-files.ts';
import { needs } from '../../support/needs.ts';
import { withFiles } from '../project/compose/files.ts';

const FAR = { address: 'ssh://ann@far', selector: 'DOCKER_HOST=ssh://ann@far ', hasOwnCli: false };
const env = { STAGE: 'live' };

const withProject = (use: (stack: StackFacts, folder: string) => Promise<void>): Promise<void> =>
  withFiles(
    {
      'compose.yml': 'services: { web: { image: a, secrets: [key] } }\nsecrets: { key: { file: key } }',
      'more.yml': `include: [db/db.yml]\nservices: { web: { env_file: ['\${STAGE}.env', { path: no.env, required: false }] } }`,
      'live.env': '',
      key: 'k',
    },
    async (folder) => {
      await mkdir(join(folder, 'db'), { mode: 0o700 });
      for (const name of ['db/db.yml', 'db/.env']) await writeFile(join(folder, name), '{}');
      const modes = { '.': 0o755, 'compose.yml': 0o664, 'more.yml': 0o644, 'live.env': 0o640, key: 0o444 };
      for (const [name, mode] of Object.entries(modes)) await chmod(join(folder, name), mode);
      const stack = await readStack('shop', [join(folder, 'compose.yml')], {});
      await use(
        { ...stack, files: [...stack.files, join(folder, 'more.yml')], project: { folder } as ProjectFacts },
        folder,
      );
    },
  );

test('copies every file that Compose reads, and keeps private ones private', () =>
  withProject(async (stack, folder) => {
    const files = await filesToCopy({ stacks: [stack], env }, FAR);
    const modes = Object.fromEntries(files.map(({ path, mode }) => [relative(folder, path), mode]));
    expect(modes).toEqual({
      // These depend on who may enter the temporary directory.
      'compose.yml': expect.toBeOneOf([0o644, 0o600]),
      'more.yml': modes['compose.yml'],
      'live.env': 0o600,
      'db/db.yml': 0o600,
      'db/.env': 0o600,
      key: 0o444,
    });
    expect(describeCopies({ env }, files)).toMatchObject([
      { state: 'ok', detail: expect.stringContaining(join(folder, 'db/.env')) },
      { state: 'note', subject: '`env:` in the drill file' },
    ]);
  }));

test('copies nothing for a stack, with --only, to this computer or in a lab', () =>
  withProject(async (stack) => {
    const { project: _, ...ofSwarm } = stack;
    const request = { stacks: [stack], env };
    expect(await filesToCopy({ stacks: [ofSwarm], env }, FAR)).toEqual([]);
    expect(await filesToCopy({ ...request, only: new Set(['db']) }, FAR)).toEqual([]);
    expect(await filesToCopy(request, { ...FAR, address: 'unix:///run/docker.sock' })).toEqual([]);
    expect(await filesToCopy(request, { ...FAR, hasOwnCli: true })).toEqual([]);
  }));

describe('the script that writes a file', needs('GNU tar'), () => {
  const put = (cwd: string, input: string, bytes = input.length) =>
    execa(
      'bash',
      [
        '-euo',
        'pipefail',
        '-c',
        PUT.replace('/parent', '.'),
        'bash',
        '.env',
        String(process.getuid?.()),
        '600',
        String(bytes),
      ],
      { cwd, input, reject: false },
    );

  test('never replaces one, and does not touch its directory again', () =>
    withFiles({}, async (folder) => {
      expect(await put(folder, 'A=1')).toMatchObject({ exitCode: 0, stdout: '' });
      const { mtimeMs } = await stat(folder);
      expect(await put(folder, 'A=1')).toMatchObject({ exitCode: 0, stdout: '' });
      expect(await put(folder, 'A=2')).toMatchObject({ exitCode: 0, stdout: 'differs' });
      expect(await readFile(join(folder, '.env'), 'utf8')).toBe('A=1');
      expect((await stat(folder)).mtimeMs).toBe(mtimeMs);
    }));

  test('leaves nothing of a truncated one', () =>
    withFiles({}, async (folder) => {
      expect(await put(folder, 'A=', 3)).toMatchObject({ exitCode: 1 });
      expect(await readdir(folder)).toEqual([]);
    }));
});
