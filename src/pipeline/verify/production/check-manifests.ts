// What `validate` says about production's manifest: what a drill will compare, or how to add one.
import type { CheckedNeed } from '../../../drill/conditions.ts';
import { describeAdvice } from '../../../model/production.ts';
import { formatDate } from '../../../sources/age.ts';
import { count } from '../../../support/count.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { FoundManifests } from '../../locate/find-manifests.ts';
import { matchProjects } from './projects.ts';

const subject = 'manifest';

export function checkManifests(
  { usable, problems, advice }: FoundManifests,
  stacks: readonly StackFacts[],
): CheckedNeed[] {
  if (advice)
    return [
      {
        subject,
        state: 'ok',
        detail: `the backup has none; it is optional. ${describeAdvice(advice)}`,
      },
    ];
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
    const contents = manifest.services.some(isOwn)
      ? `the restore will be compared with ${count(files, 'file')} in ${count(mounts.length, 'mount')} and ${count(tables, 'table')} in ${count(databases.length, 'database')}`
      : 'it has no project of this drill, so nothing in it will be compared';
    return {
      subject,
      state: 'ok',
      detail: `${path} (${manifest.node}, ${formatDate(new Date(manifest.endedAt))}): ${contents}`,
    };
  });
  return [...found, ...problems.map((detail): CheckedNeed => ({ subject, state: 'unproven', detail }))];
}
