// Gets the variables of a backup source's env file into a person's shell, without printing a value.
import { basename, dirname } from 'node:path';
import { resolvePath } from '../../sources/tool.ts';
import { parseEnvFile, readEnvText, type Variables } from '../../support/env-file/env-file.ts';
import { pathInShell } from '../../support/program/shell.ts';
import { absoluteInShell, type BackupStore, portablePath } from './stores.ts';

export interface ToolVariables {
  /** Has secrets. Empty if this machine can't read the file. */
  readonly env: Variables;
  /** What people have to do before they type the lines. */
  readonly note?: string;
  readonly lines: readonly string[];
}

/** A line that a shell reads as swarm-drill does. Of `A=x&y`, which is valid for systemd and Docker, it would run a part. */
const FOR_A_SHELL = /^[ \t]*(?:#.*|(?:export +)?\w+=(?:[\w@%+=:,./-]*|'[^']*'|"[^"$`\\]*"))?$/;

export async function readToolVariables({ source, base }: BackupStore): Promise<ToolVariables> {
  if (source.env === undefined) return { env: {}, lines: [] };
  const path = portablePath(source.env, base);
  // Relative paths in the file start at its directory.
  const enter = dirname(path) === '.' ? [] : [`cd ${absoluteInShell(dirname(path))}`];
  const text = await readEnvText(resolvePath(base, source.env)).catch(() => undefined);
  const env = await Promise.try(() => parseEnvFile(text ?? '', path)).catch((): Variables => ({}));
  if (text?.split('\n').every((line) => FOR_A_SHELL.test(line)))
    return { env, lines: [...enter, `set -a; . ${pathInShell(`./${basename(path)}`)}; set +a`] };
  return {
    env,
    note: `Set each variable of ${path} with \`export NAME='value'\`: a shell may misread that file.`,
    lines: enter,
  };
}
