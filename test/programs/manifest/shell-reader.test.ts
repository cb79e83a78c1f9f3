// The scripts that read a mount, with GNU's programs and with BusyBox.
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { FileEntry } from '../../../src/pipeline/verify/production/manifest/format.ts';
import { shellReader } from '../../../src/operations/manifest/files/shell-reader.ts';
import { localShell, type Shell } from '../../../src/operations/manifest/files/shell.ts';
import { needs } from '../../support/needs.ts';

describe.for(['GNU', 'BusyBox'])('with %s', needs('busybox'), (programs) => {
  async function mountWith(script: string, signal = new AbortController().signal) {
    const directory = await mkdtemp(join(tmpdir(), 'swarm-drill-mount-'));
    onTestFinished(() => rm(directory, { recursive: true }));
    const root = join(directory, 'my data');
    await mkdir(root);
    const change = (line: string) => execa('bash', ['-ec', line], { cwd: root });
    await change(`${script}; find . -exec touch -h -d @1000 {} +; busybox --install -s ..`);
    const local = localShell(signal);
    const busyBox: Shell = (line, args, input) =>
      local('PATH=$1; shift; exec sh -c "$@"', [directory, line, 'sh', ...args], input);
    const reader = shellReader('data', programs === 'GNU' ? local : busyBox, root);
    async function list(prune?: string, onBatch?: () => unknown): Promise<FileEntry[]> {
      const entries: FileEntry[] = [];
      for await (const batch of reader.list(prune)) {
        if (entries.length === 0) await onBatch?.();
        entries.push(...batch);
      }
      return entries.sort();
    }
    return { reader, list, change };
  }

  test('lists any name with its owner and mode, follows no symlink, and skips pipes and the pruned directory', async () => {
    const { list } = await mountWith(
      String.raw`umask 027; chmod 700 .; mkdir d 'x[1]'; touch -- $'d/\n' '$(id) ' -rf ü 'x[1]/layer'; chmod 4750 ü; ln -s d link; mkfifo pipe`,
    );
    const { uid, gid } = userInfo();
    expect(await list('x[1]')).toEqual([
      ['$(id) ', 0, 1000, [uid, gid, 0o640]],
      ['', null, 1000, [uid, gid, 0o700]],
      ['-rf', 0, 1000, [uid, gid, 0o640]],
      ['d', null, 1000, [uid, gid, 0o750]],
      ['d/\n', 0, 1000, [uid, gid, 0o640]],
      ['link', 1, 1000, 'symlink'],
      ['ü', 0, 1000, [uid, gid, 0o4750]],
    ]);
  });

  /** Their listing is larger than the buffers of a pipe. */
  const MANY = 'for d in {1..10}; do mkdir $d; seq -f $d/%0240g 400 | xargs touch; done';

  test('files that are deleted during the listing are no failure', async () => {
    const { list, change } = await mountWith(MANY);
    expect((await list(undefined, () => change('rm -r {1..10}'))).length).toBeLessThan(4000);
  });

  test('a listing that the timeout interrupts is a failure', async () => {
    const timeout = new AbortController();
    const { list } = await mountWith(MANY, timeout.signal);
    await expect(list(undefined, () => timeout.abort())).rejects.toThrow(/aborted/);
  });

  test('hashes neither secrets under a harmless name, nor files that changed or still may', async () => {
    const { reader, list, change } = await mountWith(
      "echo text | tee plain edited deleted recent; echo DB_URL=x >vars; echo 'password: x' >app.yml",
    );
    await change('touch -d tomorrow recent');
    const files = (await list()).filter(([, bytes]) => bytes !== null);
    await change('echo next >edited; rm deleted');
    expect((await reader.hash(files)).map(([path]) => path)).toEqual(['plain']);
  });

  test('opens only regular files', async () => {
    const { reader } = await mountWith('echo text >file; ln -s file link; mkfifo pipe');
    expect(await text(reader.read('file'))).toBe('text\n');
    expect(await reader.stat('file')).toMatchObject({ bytes: 5 });
    expect(await reader.findNonZero(['file', 'link', 'pipe', 'missing'])).toEqual(['file']);
    for (const path of ['link', 'pipe', 'missing']) {
      expect(await reader.stat(path)).toBeUndefined();
      await expect(text(reader.read(path))).rejects.toThrow('reading failed');
    }
  });
});
