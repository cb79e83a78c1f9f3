// What `restore` means in a drill with a runbook: where people find the backup on the new manager. The runbook brings everything else back.
import { posix } from 'node:path';
import { usage } from '../../support/errors.ts';
import type { StackFacts } from '../compose/facts.ts';
import type { BackupDrill } from '../drill-file/definition.ts';
import { findTargets, type Target } from '../drill-file/targets.ts';
import type { StoredTarget } from '../stored/find-stored.ts';

/** @throws DrillError `usage` for an entry that would do the work of the runbook */
export function findRunbookTargets(
  { restore, from }: Pick<BackupDrill, 'restore' | 'from'>,
  stacks: readonly StackFacts[],
): Target[] {
  return Object.entries(restore).flatMap(([name, entry]): Target[] => {
    if (name.startsWith('/') && 'files' in entry) {
      const source = entry.from ?? from;
      // Says what is missing, or that a swarm file has no data.
      if (!source || 'swarm-state' in source)
        return findTargets({ restore: { [name]: entry }, from }, stacks);
      const target = { name, source: name, path: entry.files, from: source, services: [] };
      return [{ kind: 'files', isForRunbook: true, ...target }];
    }
    if ('empty' in entry || 'project' in entry) return [];
    throw usage(
      `restore.${name}: the runbook brings it back`,
      'Remove this entry. With a `runbook`, `restore` says where the backup lies on the manager: { /srv/backup: { files: … } }.',
    );
  });
}

/** A file goes into a folder with its own name: `/srv/backup/: { files: '/dumps/shop-*.dump' }`. */
export const intoFolder = (one: StoredTarget): StoredTarget => {
  const { target, item } = one;
  if (target.kind !== 'files' || target.isForRunbook !== true || !target.source.endsWith('/')) return one;
  const source =
    item.kind === 'file'
      ? posix.join(target.source, posix.basename(item.path))
      : target.source.replace(/\/+$/, '');
  return { ...one, target: { ...target, source } };
};

/** Leaves out the external secrets and configs whose values the drill does not name: the runbook creates them. */
export const onlyNamed = (
  stacks: readonly StackFacts[],
  { secrets = {}, configs = {} }: Pick<BackupDrill, 'secrets' | 'configs'>,
): StackFacts[] =>
  stacks.map((stack) => ({
    ...stack,
    secrets: stack.secrets.filter(({ fullName }) => fullName in secrets),
    configs: stack.configs.filter(({ fullName }) => fullName in configs),
  }));
