// What a Dockerfile puts into an image from its context, and what it starts.
import { globSync, statSync } from 'node:fs';
import { basename, join, posix } from 'node:path';
import type { BuildFacts } from '../compose/facts.ts';
import { listOf, textOf } from '../compose/raw.ts';
import { type FileSource, mountedFrom } from './container.ts';
import { readLocal } from './mounted-files.ts';

export interface BuiltImage {
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly workingDirectory: string;
  readonly buildSteps: readonly string[];
  /** The last copy first. */
  readonly files: readonly FileSource[];
}

/** All stages count as one. Arguments of the build are not filled in. */
export function readBuiltImage({ context, dockerfile }: BuildFacts): BuiltImage {
  let [entrypoint, command, workingDirectory]: [string[], string[], string] = [[], [], '/'];
  const buildSteps: string[] = [];
  const files: FileSource[] = [];
  for (const line of dockerfile.replaceAll(/^\s*#.*\n|\\[ \t]*\n/gm, ' ').split('\n')) {
    const [, instruction = '', rest = ''] = /^\s*(\w+)\s+(?:--(?!from)\S+\s+)*(.*)/.exec(line) ?? [];
    switch (instruction.toUpperCase()) {
      case 'ENTRYPOINT':
        entrypoint = parseList(rest) ?? ['sh', '-c', rest];
        break;
      case 'CMD':
        command = parseList(rest) ?? ['sh', '-c', rest];
        break;
      case 'WORKDIR':
        workingDirectory = posix.resolve(workingDirectory, rest.trim());
        break;
      case 'RUN':
        buildSteps.push(rest);
        break;
      case 'ADD':
      case 'COPY':
        if (!rest.startsWith('--from'))
          files.unshift(...readCopy(parseList(rest) ?? rest.trim().split(/\s+/), context, workingDirectory));
    }
  }
  return { entrypoint, command, workingDirectory, buildSteps, files };
}

function readCopy(words: readonly string[], context: string, workingDirectory: string): FileSource[] {
  const destination = words.at(-1) ?? '';
  const target = posix.resolve(workingDirectory, destination);
  const patterns = words.slice(0, -1).map((word) => join('.', word));
  return globSync(patterns, { cwd: context }).flatMap((name) => {
    const source = join(context, name);
    const keepsName = posix.basename(target) === basename(name) && !destination.endsWith('/');
    if (keepsName || statSync(source, { throwIfNoEntry: false })?.isDirectory())
      return mountedFrom(source, target, readLocal);
    // Without a slash, only the base image says whether the destination is a directory.
    const targets = [
      posix.join(target, basename(name)),
      ...(/(?:^|\/)\.?$/.test(destination) ? [] : [target]),
    ];
    return targets.map((one) => mountedFrom(source, one, readLocal));
  });
}

function parseList(text: string): string[] | undefined {
  try {
    return text.startsWith('[') ? listOf(JSON.parse(text)).map(textOf) : undefined;
  } catch {
    // Docker then takes it for a shell command.
    return undefined;
  }
}
