// The tests create archives with options of GNU tar. On macOS, Homebrew installs it as `gtar`.
import { mkdirSync, writeFileSync } from 'node:fs';
import { spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';

export const isGnuTar = (program: string): boolean =>
  spawnSync(program, ['--sort=name', '--version']).status === 0;

/** Returns the PATH with a `tar` that is GNU tar, if the machine has it under another name. */
export function pathWithGnuTar(): string {
  const path = process.env['PATH'] ?? '';
  if (isGnuTar('tar') || !isGnuTar('gtar')) return path;
  const directory = join(import.meta.dirname, '../../node_modules/.cache/gnu-tar');
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'tar'), '#!/bin/sh\nexec gtar "$@"\n', { mode: 0o755 });
  return `${directory}${delimiter}${path}`;
}
