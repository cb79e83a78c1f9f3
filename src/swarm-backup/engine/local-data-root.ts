// A data root that is a directory of this host.
import { lstat, readdir, readFile, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { DrillError } from '../../support/errors.ts';
import { runProgram, streamProgram } from '../../support/program/command.ts';
import { oddEntry, type SwarmFile } from '../file/entries.ts';
import { changesBy } from './change-data-root.ts';
import type { DataRoot } from './manager.ts';

export function localDataRoot(path: string): DataRoot {
  const at = (name: string): string => join(path, name);
  const has = async (name: string): Promise<boolean> => (await lstat(at(name)).catch(missing)) !== undefined;
  return {
    path,
    localPath: path,
    isAt: async (other) => (await realpath(other).catch(missing)) === (await realpath(path)),
    has,
    read: (name) => readFile(at(name), 'utf8').catch(missing),
    list: async (name) => (await readdir(at(name)).catch(missing)) ?? [],
    async readFiles(name) {
      const isDirectory = (await stat(at(name))).isDirectory();
      const names = isDirectory ? (await readdir(at(name))).sort().map((one) => `${name}/${one}`) : [name];
      return Promise.all(names.map((one) => readWhole(path, one)));
    },
    async unpack(name, tar) {
      if (await has(name)) throw new DrillError(`${at(name)} already exists`, { code: 'data-root' });
      await buffer(streamProgram('tar', ['-x', '-p', '-C', path], { input: tar }));
      await runProgram('sync', ['-f', path]);
    },
    ...changesBy((script, names, input) =>
      runProgram('sh', ['-euc', script, 'sh', ...names.map(at)], input === undefined ? {} : { input }),
    ),
  };
}

async function readWhole(root: string, path: string): Promise<SwarmFile> {
  const found = await lstat(join(root, path));
  if (!found.isFile())
    throw oddEntry(`${path} is not a regular file, but Docker keeps only regular files there`);
  const { mode, uid, gid, mtimeMs } = found;
  const about = { type: 'file', mode: mode & 0o7777, uid, gid, mtime: Math.floor(mtimeMs / 1000) } as const;
  return { path, ...about, bytes: await readFile(join(root, path)) };
}

function missing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}
