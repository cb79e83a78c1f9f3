// What `restore` means in a drill with a runbook: where people find the backup, on the new manager or on a server. The runbook brings everything
// else back.
import { posix } from 'node:path';
import { storeKindOf } from '../../../sources/kinds.ts';
import { usage } from '../../../support/errors.ts';
import { redactPasswords } from '../../../support/redaction/passwords.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { type Address, hostOf, isLoopback, parseAddress } from '../../../project/drill-file/address.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { findTargets, type Target } from '../../../project/drill-file/targets.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { fieldPath } from '../../../support/field-path.ts';

/** @throws DrillError `usage` for an entry that would do the work of the runbook, and for an address that the lab has no server for */
export function findRunbookTargets(
  { restore, from }: Pick<BackupDrill, 'restore' | 'from'>,
  stacks: readonly StackFacts[],
): Target[] {
  return Object.entries(restore).flatMap(([name, entry]): Target[] => {
    if ('empty' in entry || 'project' in entry) return [];
    const isRepository = 'repository' in entry;
    if (!/^\/|:/.test(name) || !(isRepository || 'files' in entry))
      throw usage(
        `${entryName(name)}: this drill has a \`runbook\`, so only the runbook may restore databases and volumes`,
        'Remove this entry from the drill file. With a runbook, use `restore` only to copy backup files to where the runbook reads them: `<absolute path that the runbook reads>: { files: <path in the backup> }`.',
      );
    const address = requireAddress(name);
    const source = entry.from ?? from;
    // Says what is missing, or that a swarm file has no data.
    if (!source || 'swarm-state' in source) return findTargets({ restore: { [name]: entry }, from }, stacks);
    if (isRepository && !storeKindOf(source).isRepository)
      throw usage(
        `${entryName(name)}: the field \`repository\` works only with a restic or borg backup, but the drill file sets \`from.${storeKindOf(source).field}\``,
        'In this entry, replace `repository` with `files`, which copies a path from any kind of backup. Or, if restic or borg made your backup, set `from.restic` or `from.borg` instead.',
      );
    const path = isRepository ? entry.repository : entry.files;
    const forRunbook = { address, isRepository };
    return [{ kind: 'files', name, source: name, path, from: source, services: [], forRunbook }];
  });
}

const entryName = (name: string): string => fieldPath('restore', redactPasswords(name));

function requireAddress(name: string): Address {
  const address = parseAddress(name);
  if (address && !isLoopback(address)) return address;
  const shown = redactPasswords(name);
  const [before, after] = address
    ? [shown, shown.replace(hostOf(address) ?? 'localhost', 'backup-host')]
    : ['<the address in the runbook>', 'backup@backup-host:/backups'];
  throw usage(
    `${entryName(name)}: the lab cannot simulate a backup server at ${address ? 'localhost' : 'this address: only SSH and S3 addresses without a password work'}`,
    `Use a made-up address in the drill. Under \`restore\` in the drill file, rename this entry to ${after}. Under \`runbook\`, add \`values: { "${before}": "${after}" }\`, which replaces the address in the runbook during the drill.${address ? '' : ' For a restic repository, put `sftp:` in front of the new address in both places.'} If the runbook reads the address from a settings file, see "A runbook that fetches the backup" in docs/reference/runbooks.md.`,
  );
}

/** A file goes into a folder with its own name: `/srv/backup/: { files: '/dumps/shop-*.dump' }`. */
export const intoFolder = (one: StoredTarget): StoredTarget => {
  const { target, item } = one;
  if (target.kind !== 'files' || !target.forRunbook) return one;
  const { address, isRepository } = target.forRunbook;
  if (!address.path.endsWith('/')) return one;
  const path =
    item.kind === 'file' && !isRepository
      ? posix.join(address.path, posix.basename(item.path))
      : address.path.replace(/(?<=.)\/+$/, '');
  const source = address.kind === 'manager' ? path : target.source;
  return {
    ...one,
    target: { ...target, source, forRunbook: { address: { ...address, path }, isRepository } },
  };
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
