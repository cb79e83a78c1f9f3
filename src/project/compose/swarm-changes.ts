// What a swarm accepts in a file and silently does in another way than `docker compose`: a good backup would seem to be broken.
import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { readText } from '../../support/read-text.ts';
import { envFilesOf } from './environment.ts';
import { hereOf, type Problem, type ServiceFacts, type StackFacts } from './facts.ts';
import type { ComposeFile } from './load-compose-files.ts';
import { findProjectFiles } from './project/project-files.ts';
import { fieldsOf, listOf, textOf } from './raw.ts';

export async function checkSwarmChanges(
  files: readonly ComposeFile[],
  services: readonly ServiceFacts[],
): Promise<void> {
  for (const file of files)
    for (const [name, written] of Object.entries(fieldsOf(file.content.services))) {
      const fields = fieldsOf(written);
      const note = (field: string, reason: string, breaks: readonly string[] = []): void =>
        file.notes.surprise(`service ${name}: ${reason}`, file.positionOf(['services', name, field]), {
          suitsCompose: true,
          breaks,
        });
      const host = textOf(fields.container_name);
      if (host !== '') {
        const clients =
          host === name
            ? []
            : services.filter((one) => one.name !== name && namesHost(one, host)).map((one) => one.name);
        const use =
          clients.length === 0
            ? ''
            : `, so ${clients.join(', ')} must connect to the service name "${name}" instead of the container name "${host}"`;
        note('container_name', `Swarm ignores container_name${use}`, clients);
      }
      if (fields.tmpfs !== undefined)
        note('tmpfs', 'Swarm ignores tmpfs', textOf(fields.read_only) === 'true' ? [name] : []);
      if (
        listOf(fields.ports).some((port) => /^(?!0\.0\.0\.0)(?:\d+(?:\.\d+){3}|\[.*\]):/.test(textOf(port)))
      )
        note('ports', 'Swarm publishes its ports on every address of the node');
      const quoted = await findQuoted(envFilesOf(name, file).map((path) => hereOf(file, path)));
      if (quoted.length > 0)
        note('env_file', `Swarm keeps the quotes in the env_file value of ${quoted.join(', ')}`, [name]);
    }
  await checkOtherFiles(files);
}

const namesHost = ({ run, environment }: ServiceFacts, host: string): boolean =>
  [run, ...Object.values(environment)].some((text) => text.split(/[^\w.-]+/).includes(host));

async function findQuoted(files: readonly string[]): Promise<string[]> {
  const texts = await Promise.all(files.filter(existsSync).map((file) => readText(file).catch(() => '')));
  return texts.flatMap((text) =>
    [...text.matchAll(/^\s*(\w+)=(["']).*\2\s*$/gm)].map(([, name = '']) => name),
  );
}

async function checkOtherFiles([first, ...others]: readonly ComposeFile[]): Promise<void> {
  if (!first || others.length > 0) return;
  const { files } = await findProjectFiles(first.file, {});
  const unread = files.filter((file) => file !== first.file).map((file) => relative(first.folder, file));
  if (unread.length > 0)
    first.notes.surprise(`Swarm does not read ${unread.join(', ')} automatically`, first.positionOf([]), {
      suitsCompose: true,
    });
}

/** Returns the first change that may keep one of these services from working. @param services full names */
export function findBreaking(
  stacks: readonly StackFacts[],
  services: readonly string[],
): Problem | undefined {
  return stacks
    .flatMap(({ name, problems }) =>
      problems.filter(({ breaks = [] }) => breaks.some((one) => services.includes(`${name}_${one}`))),
    )
    .at(0);
}

export const USE_COMPOSE =
  'If production starts these services with `docker compose`, write `compose:` instead of `stack:` in the drill.';
