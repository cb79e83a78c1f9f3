// Copies files between a node and this machine with GNU tar, which reaches the node and its containers through /proc.
import { createReadStream, createWriteStream } from 'node:fs';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { outputOrThrow } from '../../../lab/containers/sidecar.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import { AS_THEY_WERE } from '../../../sources/gnu-tar.ts';
import { commandLine } from '../../../support/program/shell.ts';

const PACK = ['tar', '--create', '--format=posix', '--sparse', '--no-recursion', '--null', '--files-from=-'];
/** With --ignore-zeros, tar reads its input to the end. */
const UNPACK = [
  'tar',
  '--extract',
  '--ignore-zeros',
  '--same-owner',
  '--same-permissions',
  '--delay-directory-restore',
];

/** The files that a process sees. Those of the node itself are at process 1. */
export interface FileSystem {
  readonly node: Node;
  readonly pid: number;
}

/** Returns the path as the scripts of `pack` and `unpack` need it. */
export const fromRoot = (path: string): string => `.${path}`;

/** @param list a script that prints paths, each ended by a null byte */
export const pack = (files: FileSystem, list: string, file: string): Promise<void> =>
  runIn(files, `{ ${list}\n} >/list; ${commandLine([...PACK, ...AS_THEY_WERE])} </list`, '', (tar) =>
    pipeline(tar, createWriteStream(file)),
  );

/** @param prepare a script that runs first */
export const unpack = (files: FileSystem, prepare: string, file: string): Promise<void> =>
  runIn(files, `${prepare}\n${commandLine([...UNPACK, ...AS_THEY_WERE])}`, createReadStream(file), text);

async function runIn(
  { node, pid }: FileSystem,
  script: string,
  input: string | Readable,
  read: (output: Readable) => Promise<unknown>,
): Promise<void> {
  const argv = ['sh', '-ec', `cd /proc/${pid}/root; ${script}`];
  const running = await node.startHelper({ shares: 'processes', argv, input });
  try {
    const output = await read(running.io);
    const result = { output, exitCode: await running.exitCode(), stderr: running.stderr() };
    outputOrThrow('tar', node, 'not-copied', result);
  } finally {
    running.io.destroy();
  }
}
