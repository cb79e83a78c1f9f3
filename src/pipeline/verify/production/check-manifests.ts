// What `validate` says about production's manifest: what a drill will compare, or how to add one.
import type { CheckedNeed } from '../../../drill/conditions.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { FoundManifests } from '../../locate/find-manifests.ts';
import { matchProjects } from './projects.ts';
import { describeManifest, describeNoManifest } from './wording/manifests.ts';

const subject = 'manifest';

export function checkManifests(
  { usable, problems, advice }: FoundManifests,
  stacks: readonly StackFacts[],
): CheckedNeed[] {
  if (advice) return [{ subject, state: 'ok', detail: describeNoManifest(advice) }];
  const projects = matchProjects(
    usable.map(({ manifest }) => manifest),
    stacks,
  );
  // Without compose files, a runbook decides which projects run.
  const isOwn = ({ project }: { readonly project: string }): boolean =>
    stacks.length === 0 || projects.has(project);
  const found = usable.map(({ manifest, path }): CheckedNeed => {
    const mounts = manifest.mounts.filter(({ uses }) => uses.some(isOwn));
    const databases = [
      ...manifest.servers.filter(isOwn).flatMap((server) => server.databases),
      ...manifest.sqlite.filter(({ mount }) => mounts.some(({ source }) => source === mount)),
    ];
    const files = mounts.reduce((sum, mount) => sum + mount.files, 0);
    const tables = databases.flatMap((one) => one.tables).length;
    const own = manifest.services.some(isOwn)
      ? { files, mounts: mounts.length, tables, databases: databases.length }
      : undefined;
    return { subject, state: 'ok', detail: describeManifest(path, manifest, own) };
  });
  return [
    ...found,
    ...problems.map(({ text }): CheckedNeed => ({ subject, state: 'unproven', detail: text })),
  ];
}
