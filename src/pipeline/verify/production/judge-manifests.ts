// Decides whether the manifests have recorded all of the drill: each project, service and mount, and each node of the swarm.
import { nameOf } from '../../../project/compose/names.ts';
import { findUnrecordedNodes } from '../../locate/manifests/judge.ts';
import { type Finding, type Judged, notCheckedFor, type Past } from '../application/findings.ts';
import { toDoubts } from './failures.ts';
import type { Manifest } from './manifest/format.ts';
import { matchMounts, type Restore } from './mounts.ts';
import { matchProjects } from './projects.ts';
import { describeWritten, found } from './wording/manifests.ts';

/** @param isDumpAlone such a drill names no project, so the manifest beside its dump may be about anything */
export function judgeManifests(
  manifests: readonly Manifest[],
  restore: Restore,
  past: Pick<Past, 'usual' | 'settle'>,
  { isDumpAlone = false } = {},
): Judged {
  const { stacks } = restore.asked;
  const matched = [...matchProjects(manifests, stacks).values()].map(({ name }) => name);
  const projects = stacks
    .filter(({ name }) => !matched.includes(name))
    .map(({ name }): Finding => ({
      ...found('project-not-in-manifest', { project: name }),
      thing: name,
      is: isDumpAlone && !Object.hasOwn(past.usual, name) ? 'remark' : 'doubt',
      number: 1,
    }));
  const failures = isDumpAlone ? [] : toDoubts(listFailures(manifests, restore));
  return {
    findings: [...projects, ...failures].map(past.settle),
    usual: { ...past.usual, ...Object.fromEntries(matched.map((name) => [name, 'found'])) },
    sound: matched,
    compared: matched.length,
    ...(matched.length > 0
      ? { detail: describeWritten(manifests) }
      : notCheckedFor([found('manifest-of-other-projects')])),
  };
}

const listFailures = (manifests: readonly Manifest[], restore: Restore) => [
  ...findUnrecordedNodes(manifests).map((subject) => found('swarm-node-without-manifest', { subject })),
  ...findUnrecordedTargets(manifests, restore),
  ...matchMounts(manifests, restore).flatMap(({ name, mount: { unknown } }) =>
    unknown === undefined
      ? []
      : found('production-mount-not-fully-listed', { subject: name, reason: unknown }),
  ),
];

/** The manifest finds data through containers. A stopped service of a swarm has none. */
function findUnrecordedTargets(
  manifests: readonly Manifest[],
  { asked: { stacks }, found: { stored } }: Restore,
) {
  const records = manifests.flatMap(({ services, servers }) => [...services, ...servers]);
  const absent = [...matchProjects(manifests, stacks)].flatMap(([project, { services }]) =>
    services.filter(({ name }) => !records.some((one) => one.project === project && one.service === name)),
  );
  return stored.flatMap(({ target: { name, services } }) => {
    const own = absent.filter(({ fullName }) => services.includes(fullName));
    return own.length === 0 || own.length < new Set(services).size
      ? []
      : found('service-not-in-manifest', { subject: name, services: own.map((one) => nameOf(one, stacks)) });
  });
}
