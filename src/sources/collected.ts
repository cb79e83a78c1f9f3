// A backup that a job has written in the lab, and that the drill has copied to this machine. It is read without this machine's credentials.
import type { Aspect } from '../model/aspect.ts';
import type { CommonFields } from './kind.ts';
import { readToolEnvironment, type ToolEnvironment } from './tool.ts';

export type Ownership = Readonly<Record<'uid' | 'gid' | 'mode', number>>;
/** By inode number, which is the same through every symlink. */
export type Owners = ReadonlyMap<number, Ownership>;

export interface Collected {
  /** As the drill file has it, for messages. */
  readonly address: string;
  /** Set if the job wrote to a path of the nodes. */
  readonly nodePath: string | undefined;
  /** The repository's password, in the variable that its tool reads. */
  readonly env: Readonly<Record<string, string>>;
  /** The file that the password was read from, if it has its own. */
  readonly files: readonly string[];
  /** What the files had in the lab. Empty if the copies have the same, which takes root. */
  readonly owners: Owners;
  /** What the files of a plain directory may have had in the lab, and their copies lack. */
  readonly dropped: ReadonlySet<Aspect>;
  /** The paths of the symlinks that have another target in the copy. */
  readonly rewrittenLinks: readonly string[];
}

/** A symbol, so that no drill file can set it and no report contains it. */
const COLLECTED = Symbol('collected');

export const asCollected = <Source extends object>(source: Source, collected: Collected): Source => ({
  ...source,
  [COLLECTED]: collected,
});

export const collectedOf = (source: object): Collected | undefined =>
  (source as { readonly [COLLECTED]?: Collected })[COLLECTED];

/** Returns the environment in which restic or borg reads this source. */
export async function readSourceEnvironment(source: CommonFields, base: string): Promise<ToolEnvironment> {
  const collected = collectedOf(source);
  if (!collected) return readToolEnvironment(source.env, base);
  const inherited = Object.keys(process.env).filter((name) => /^(?:RESTIC|BORG)_/.test(name));
  return {
    env: { ...Object.fromEntries(inherited.map((name) => [name, undefined])), ...collected.env },
    cwd: base,
  };
}
