// Compares secrets and configs as a program sees them: the bytes of the mounted files inside a running task.
import { posix } from 'node:path';
import type { SecretOrConfig, ServiceSpec } from '../../../lab/engine/api.ts';
import { bytesOf } from '../../../lab/engine/process.ts';
import { secretDigest } from '../../../support/sha256.ts';
import { differencesBetween } from '../../../lab/swarm/differences.ts';
import type { Objects } from '../../../lab/swarm/inventory.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { AspectSeen, Check } from '../../../model/check.ts';
import { lastLine } from '../../../support/program/command-reason.ts';
import { withoutTaskFacts } from './rendered-template.ts';
import { listServiceContainers, type ServiceContainer } from './volumes/service-containers.ts';

/**
 * Returns where tasks of the service have secrets and configs, and the ids of these: a relative path is in /run/secrets, or in the root for
 * a config.
 */
export function mountedFilesOf({ TaskTemplate }: ServiceSpec) {
  const { Secrets = [], Configs = [] } = TaskTemplate.ContainerSpec ?? {};
  return [
    ...Secrets.flatMap(({ SecretID: id, File }) =>
      File ? [{ path: posix.resolve('/run/secrets', File.Name), id }] : [],
    ),
    ...Configs.flatMap(({ ConfigID: id, File }) =>
      File ? [{ path: posix.resolve('/', File.Name), id }] : [],
    ),
  ];
}

/**
 * Reads every secret and config that a service mounts, in a running task of the service.
 * @returns keyed digests by path and service; where a file can't be read, the reason
 */
export async function readMountedFiles(swarm: Swarm): Promise<Objects> {
  const { engine } = await swarm.manager();
  const all = [...(await engine.secrets.list()), ...(await engine.configs.list())];
  const objects = new Map(all.map((one) => [one.ID, one]));
  const containers = await listServiceContainers(swarm);
  const digests = (await engine.services.list()).flatMap(({ Spec }) => {
    const container = containers.find(({ service }) => service === Spec.Name);
    return mountedFilesOf(Spec).map(async ({ path, id }) => [
      `${path} in ${Spec.Name}`,
      container ? await readDigest(container, path, objects.get(id)) : 'no task runs',
    ]);
  });
  return Object.fromEntries(await Promise.all(digests)) as Objects;
}

async function readDigest(
  { node, facts, inspection }: ServiceContainer,
  path: string,
  object: SecretOrConfig | undefined,
): Promise<string> {
  const { bytes, exitCode, stderr } = await bytesOf(
    await node.engine.containers.startProcess(inspection.Id, ['cat', path], { user: '0' }),
  );
  if (exitCode !== 0) return `unreadable: exit code ${exitCode}, ${lastLine(stderr) ?? 'no reason'}`;
  // Neither a secret nor a config can be empty: the engine refuses to create one.
  if (bytes.length === 0) return 'empty';
  return secretDigest(object?.Spec.Templating ? withoutTaskFacts(bytes, facts) : bytes);
}

const isDigest = (value: unknown): boolean => typeof value === 'string' && /^[0-9a-f]{64}$/.test(value);

/**
 * Compares two results of `readMountedFiles`. What the baseline could not read is excluded: the same reason twice says nothing about the
 * bytes of a file.
 */
export function compareMounted(baseline: Objects, now: Objects) {
  const unread = Object.entries(baseline).filter(([, value]) => !isDigest(value));
  const readable = (files: Objects): Objects =>
    Object.fromEntries(Object.entries(files).filter(([name]) => !unread.some(([one]) => one === name)));
  const [before, after] = [readable(baseline), readable(now)];
  return {
    compared: Object.keys(before).length,
    differences: differencesBetween('mounted file', before, after).map((line) =>
      // Two digests mean nothing to a reader; the reason why there is none does.
      line.replace(/: was "[0-9a-f]{64}", is "[0-9a-f]{64}"$/, ': its content has changed'),
    ),
    excluded: unread.map(([name, reason]) => ({ what: `${name} (${String(reason)})`, count: 1 })),
    aspects: aspectsOf(before, after),
  };
}

/** Compares the secrets and configs inside one task of each service with `baseline`, byte by byte. */
export const mountedFilesMatch = (swarm: Swarm, baseline: Objects): Check => ({
  name: 'mounted files match',
  required: true,
  doesNotProve:
    'the values of secrets that no running service mounts; of a template, names of nodes, and what depends on the number of its task',
  covers: ['secret values', 'configs'],
  observe: async () => compareMounted(baseline, await readMountedFiles(swarm)),
});

function aspectsOf(before: Objects, after: Objects): AspectSeen[] {
  const secret = (name: string): boolean => name.startsWith('/run/secrets/');
  const of = (aspect: AspectSeen['aspect'], belongs: (name: string) => boolean): AspectSeen => {
    const mine = Object.keys(before).filter(belongs);
    return {
      aspect,
      compared: mine.length,
      mismatched: mine.filter((name) => before[name] !== after[name]).length,
    };
  };
  return [of('secret values', secret), of('config values', (name) => !secret(name))];
}
