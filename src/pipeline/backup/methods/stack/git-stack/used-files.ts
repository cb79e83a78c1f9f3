// Which files of the repository a stack uses: only those have to be in the commit.
import { posix } from 'node:path';
import { z } from 'zod';
import { parseYaml } from '../../../../../support/yaml.ts';
import type { StackCommit } from './stack-files.ts';

const filesByName = z.record(z.string(), z.object({ file: z.string().optional() })).default({});

/** Where rendered compose files name files: relative to the top of the repository, and only `env_file` to the compose files. */
const Rendered = z.object({
  services: z.record(
    z.string(),
    z.object({
      volumes: z.array(z.object({ source: z.string().optional() })).default([]),
      env_file: z.array(z.string()).default([]),
    }),
  ),
  configs: filesByName,
  secrets: filesByName,
});

const RENDERED = {
  name: 'the output of `docker stack config`',
  hint: 'swarm-drill cannot read this output. Report this error to the swarm-drill project, with the version of your docker CLI.',
  hideValues: true,
};

/**
 * Returns files and directories, relative to the top of the repository; `.` is all of it.
 * @param rendered the compose files as `renderStack` returns them
 */
export function usedFiles(
  rendered: string,
  { compose, env, prefix }: Pick<StackCommit, 'compose' | 'env' | 'prefix'>,
): string[] {
  const { services, configs, secrets } = parseYaml(Rendered, rendered, RENDERED);
  const all = Object.values(services);
  const fromTop = [
    ...[configs, secrets].flatMap((kind) => Object.values(kind).map(({ file = '' }) => file)),
    ...all.flatMap(({ volumes }) => volumes.map(({ source = '' }) => source)),
  ].filter((path) => /^\.(\/|$)/.test(path));
  const fromComposeFiles = [compose, env ?? [], ...all.map(({ env_file: files }) => files)].flat();
  return [...fromTop, ...fromComposeFiles.map((file) => posix.join(prefix, file))].map((path) =>
    posix.normalize(path),
  );
}
