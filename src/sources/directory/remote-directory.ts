// Files as they are in a bucket, or in another folder that rclone reads. They have no owners there: they are restored as root's, readable by all.
import { posix } from 'node:path';
import { finished } from 'node:stream/promises';
import { runProgram } from '../../support/program/command.ts';
import { pathIn } from '../entries.ts';
import { FileList } from '../file-list.ts';
import { listedPoints } from '../listing.ts';
import { withList } from '../part.ts';
import { ONCE } from '../rclone.ts';
import { tarOfStaged } from '../staged.ts';
import type { RecoveryPoint, Store, StoredFile } from '../store.ts';
import { askTool, linesOf, readFromTool, type Tool } from '../tool.ts';

/** For the time that rclone keeps of a file, S3 would need a request for each. */
const QUICKLY = ['--use-server-modtime', '--low-level-retries=2', ...ONCE];

export function openRemoteDirectory(
  { tool, path: root }: { readonly tool: Tool; readonly path: string },
  host: string | undefined,
): Store {
  const addressOf = ({ path }: StoredFile): string =>
    root.endsWith(':') ? root + path.slice(1) : posix.join(root, path);
  async function copy(directory: StoredFile, folder: string, ...only: string[]): Promise<void> {
    await finished(
      readFromTool(tool, [
        'copy',
        ...QUICKLY,
        '--transfers=16',
        ...only,
        addressOf(directory),
        folder,
      ]).resume(),
    );
    await runProgram('chmod', ['-R', 'u=rwX,go=rX', folder]);
  }
  const point: RecoveryPoint = listedPoints()(
    {
      id: tool.store,
      name: tool.store,
      host,
      evidence: [],
      series: tool.store,
      async open(file) {
        if (file.type !== 'directory') return readFromTool(tool, ['cat', ...ONCE, addressOf(file)]);
        const files = await point.listAll(file.path);
        return tarOfStaged({ directory: file, files, root: '.' }, (folder) => copy(file, folder));
      },
      packed: async () => ({ root: '.', members: [] }),
      restoreTo: (directory, folder) => copy(directory, folder),
      restorePart({ directory, files }, folder) {
        const names = files.flatMap((file) => (file.type === 'file' ? `${pathIn(directory, file)}\n` : []));
        return withList(names.join(''), (list) =>
          copy(directory, folder, '--no-traverse', '--files-from-raw', list),
        );
      },
    },
    () => listFiles(tool, root),
  );
  let opened: Promise<unknown> | undefined;
  return {
    name: tool.store,
    isEncrypted: false,
    async points() {
      // A wrong address or key says nothing about the backup.
      await (opened ??= askTool(tool, ['lsf', '--dirs-only', ...QUICKLY, root]));
      return [point];
    },
  };
}

async function listFiles(tool: Tool, root: string): Promise<FileList> {
  const files = new FileList();
  const list = ['lsjson', '--recursive', '--files-only', '--no-mimetype', ...QUICKLY, root];
  // A line for each file, between the brackets.
  for await (const line of linesOf(readFromTool(tool, list))) {
    if (!line.startsWith('{')) continue;
    const { Path, Size, ModTime } = JSON.parse(line.replace(/,$/, '')) as {
      Path: string;
      Size: number;
      ModTime: string;
    };
    files.push({
      path: `/${Path}`,
      type: 'file',
      bytes: Size,
      changedAt: Date.parse(ModTime),
      uid: 0,
      gid: 0,
      mode: 0o644,
    });
  }
  return files;
}
