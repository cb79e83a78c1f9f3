// Compares secrets and configs as a program sees them: the bytes of the mounted files inside a running task.
import { posix } from 'node:path';
import type { SecretOrConfig, ServiceSpec } from '../../../lab/engine/api.ts';
import { bytesOf } from '../../../lab/engine/process.ts';
import { secretDigest } from '../../../support/sha256.ts';
import { changesBetween, type ObjectChange } from '../../../lab/swarm/differences.ts';
import type { Objects } from '../../../lab/swarm/inventory.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { NAMED_RULES } from '../../../model/check-kinds.ts';
import type { AspectSeen, Check, Exclusion, Observation } from '../../../model/check.ts';
import type { Finding } from '../../../model/finding.ts';
import { observed } from '../../../model/observation.ts';
import { lastLine } from '../../../support/program/command-reason.ts';
import { withoutTaskFacts } from './rendered-template.ts';
import { listServiceContainers, type ServiceContainer } from './volumes/service-containers.ts';
import { describeUnread, DOES_NOT_PROVE, found, type UnreadFile, WHY_UNREAD } from './wording.ts';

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
      container ? await readDigest(container, path, objects.get(id)) : WHY_UNREAD.noTask,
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
  if (exitCode !== 0) return WHY_UNREAD.failed(exitCode, lastLine(stderr));
  // Neither a secret nor a config can be empty: the engine refuses to create one.
  if (bytes.length === 0) return WHY_UNREAD.empty;
  return secretDigest(object?.Spec.Templating ? withoutTaskFacts(bytes, facts) : bytes);
}

const isDigest = (value: unknown): boolean => typeof value === 'string' && /^[0-9a-f]{64}$/.test(value);

interface ComparedFiles {
  readonly compared: number;
  readonly differences: readonly Finding[];
  readonly unread: readonly UnreadFile[];
  readonly aspects: readonly AspectSeen[];
}

/**
 * Compares two results of `readMountedFiles`. What the baseline could not read is excluded: the same reason twice says nothing about the
 * bytes of a file.
 */
export function compareDigests(baseline: Objects, now: Objects): ComparedFiles {
  const unread = Object.entries(baseline).filter(([, value]) => !isDigest(value));
  const readable = (files: Objects): Objects =>
    Object.fromEntries(Object.entries(files).filter(([name]) => !unread.some(([one]) => one === name)));
  const [before, after] = [readable(baseline), readable(now)];
  return {
    compared: Object.keys(before).length,
    differences: changesBetween(before, after).map((change) => toFinding(change, after)),
    unread: unread.map(([file, reason]) => ({ file, reason: String(reason) })),
    aspects: aspectsOf(before, after),
  };
}

function toFinding(change: ObjectChange, now: Objects): Finding {
  const subject = change.name;
  if (change.is !== 'changed')
    return found(change.is === 'missing' ? 'mounted-file-missing' : 'mounted-file-unexpected', { subject });
  // Two digests mean nothing to a reader; the reason why there is none does.
  return isDigest(now[subject])
    ? found('mounted-file-changed', { subject })
    : found('mounted-file-unreadable', { subject, difference: change.difference });
}

export const excludeUnread = (unread: readonly UnreadFile[]): Exclusion[] =>
  unread.map((one) => ({ what: describeUnread(one), count: 1 }));

/** Returns `compareDigests` as an observation. */
export function compareMounted(baseline: Objects, now: Objects): Observation {
  const { unread, ...seen } = compareDigests(baseline, now);
  return observed({ ...seen, excluded: excludeUnread(unread) });
}

/** Compares the secrets and configs inside one task of each service with `baseline`, byte by byte. */
export const mountedFilesMatch = (swarm: Swarm, baseline: Objects): Check => ({
  name: 'mounted files match',
  ruleFiles: NAMED_RULES.mountedFiles,
  required: true,
  doesNotProve: DOES_NOT_PROVE.mountedFiles,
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
