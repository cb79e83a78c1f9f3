// The GNU tar of this machine. `tar` is BusyBox's on Alpine and BSD's on macOS, which print other lists and lack options: they would make a good
// archive look damaged.
import { spawnSync } from 'node:child_process';
import { usage } from '../support/errors.ts';

const versionOf = (program: string): string | undefined => {
  const { error, stdout, stderr } = spawnSync(program, ['--version'], { encoding: 'utf8' });
  return error ? undefined : `${stdout}${stderr}`.trim().split('\n')[0];
};

const isGnu = (program: string): boolean => versionOf(program)?.includes('GNU tar') ?? false;

/** By search path, which tests change. */
const known = new Map<string | undefined, string>();

/** @returns `tar` or `gtar` @throws DrillError `usage` if this machine only has another one */
export function gnuTar(): string {
  const path = process.env['PATH'];
  const program = known.get(path) ?? ['tar', 'gtar'].find(isGnu);
  if (program !== undefined) {
    known.set(path, program);
    return program;
  }
  const other = versionOf('tar');
  // Without any, the caller says that it is missing.
  if (other === undefined) return 'tar';
  throw usage(
    `GNU tar is required, but this machine has ${other}`,
    'Install GNU tar: `apk add tar` on Alpine, `brew install gnu-tar` on macOS.',
  );
}

/** Options that keep owners, modes and attributes. */
export const AS_THEY_WERE = ['--numeric-owner', '--acls', '--xattrs', '--xattrs-include=*'];

/** Options for exactly the members in this file, which `listOfNames` fills. */
export const onlyListed = (file: string): string[] => [
  '--no-recursion',
  '--no-unquote',
  '--null',
  `--files-from=${file}`,
];

/** @param names with a character for each byte */
export const listOfNames = (names: readonly string[]): Buffer =>
  Buffer.from(names.map((name) => `${name}\0`).join(''), 'latin1');
