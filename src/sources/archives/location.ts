// Where archives are: a directory of this machine, or a remote one.
import { createReadStream } from 'node:fs';
import { join, posix } from 'node:path';
import type { Readable } from 'node:stream';
import { openDirectory } from '../directory/directory.ts';
import { requireInside } from '../escaping-link.ts';
import { findRemote, ONCE } from '../rclone.ts';
import { askTool, readFromTool, resolvePath, type ToolEnvironment } from '../tool.ts';

interface ArchiveLocation {
  readonly name: string;
  list(): Promise<readonly Readonly<{ name: string; changedAt: number }>[]>;
  open(name: string): Promise<Readable>;
}

export async function findLocation(
  address: string,
  base: string,
  environment: ToolEnvironment,
): Promise<ArchiveLocation> {
  const remote = await findRemote(address, 'archives', environment);
  if (!remote) return localDirectory(resolvePath(base, address));
  const { tool } = remote;
  return {
    name: tool.store,
    async list() {
      const list = ['lsjson', '--files-only', ...ONCE, '--low-level-retries=2', remote.path];
      const found = JSON.parse(await askTool(tool, list)) as { Name: string; ModTime: string }[];
      return found.map(({ Name, ModTime }) => ({ name: Name, changedAt: Date.parse(ModTime) }));
    },
    open: async (file) => readFromTool(tool, ['cat', ...ONCE, posix.join(remote.path, file)]),
  };
}

async function localDirectory(directory: string): Promise<ArchiveLocation> {
  const name = `archives in ${directory}`;
  const [point] = await (await openDirectory({ directory }, directory, name)).points();
  return {
    name,
    async list() {
      // No links: `latest` is an archive that is listed already.
      const files = [...((await point?.list(['/'])) ?? [])].filter(({ type }) => type === 'file');
      return files.map(({ path, changedAt }) => ({ name: posix.basename(path), changedAt }));
    },
    open: async (file) => createReadStream(await requireInside(directory, join(directory, file), name)),
  };
}
