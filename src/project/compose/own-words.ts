// Messages with the words of the compose files: `./gitea`, and not where this checkout has it.
import { posix } from 'node:path';
import type { StackFacts } from './facts.ts';
import { rewordAround } from '../../support/verbatim.ts';
import { fieldPath } from '../../support/field-path.ts';

/** Messages and check names both have `restore.<name>`. Check names are stored and must stay; `restore../gitea` is hard to read. */
const withReadableEntries = (message: string): string =>
  message.replaceAll(/\brestore\.(\.{0,2}\/[^\s:`]*)/g, (_, key: string) => fieldPath('restore', key));

/** @returns what rewrites a message */
export function ownWordsOf(stacks: readonly StackFacts[]): (message: string) => string {
  const withPaths = withOwnPaths(stacks);
  // The only node of a project stands for the user's machine.
  return stacks.some(({ project }) => project)
    ? (message) => withPaths(message).replaceAll(/(?<![\w/-])manager-1(?![\w-])/g, 'the machine')
    : withPaths;
}

/** With several stacks, `./data` would be ambiguous, and paths stay. */
function withOwnPaths(stacks: readonly StackFacts[]): (message: string) => string {
  const [stack, ...others] = stacks;
  const folder = posix.dirname(stack?.files[0] ?? '/');
  const mounted = (stack?.services ?? [])
    .flatMap(({ mounts }) => mounts.map(({ source }) => source))
    .filter((source) => source.startsWith(`${folder}/`))
    .map((text) => RegExp.escape(text));
  if (others.length > 0 || mounted.length === 0) return withReadableEntries;
  // The first in each clause is the name. The backup may have the same path, which follows it.
  const name = new RegExp(`(?<![\\w/])(?:${[...new Set(mounted)].join('|')})(?![\\w.-]*\\w)`);
  const reword = (clause: string): string => clause.replace(name, (path) => `.${path.slice(folder.length)}`);
  return (message) =>
    withReadableEntries(rewordAround(message, (part) => part.split('; ').map(reword).join('; ')));
}
