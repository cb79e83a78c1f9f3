// What each `from` of a backup job drill means inside the lab: a server, a path of the nodes, or a volume. Only the text is looked at.
import { posix } from 'node:path';
import { namesFiles } from '../../../sources/archives/archives.ts';
import { storeKindOf } from '../../../sources/kinds.ts';
import { usage } from '../../../support/errors.ts';
import { allNamed } from '../../../project/compose/by-name.ts';
import type { MountFacts, StackFacts } from '../../../project/compose/facts.ts';
import {
  type BucketAddress,
  hostOf,
  isLoopback,
  parseAddress,
  type SshAddress,
} from '../../../project/drill-file/address.ts';
import type { BackupDrill, Source } from '../../../project/drill-file/definition.ts';
import { jobServicesOf } from '../../../project/drill-file/job-fields.ts';
import { findData, isOfHost } from '../../../project/mounts/data.ts';
import { hostPathOf } from '../../../project/mounts/host-paths.ts';
import { findNamed, findService, fullPath } from '../../../project/mounts/lookup.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { listSources } from './sources.ts';

export type NodeLocation =
  | { readonly kind: 'path'; readonly path: string }
  /** `volume` is its full name; `path` is inside it, with a leading slash. */
  | { readonly kind: 'volume'; readonly volume: string; readonly path: string };
export type Location = SshAddress | BucketAddress | NodeLocation;

export interface LocatedSource {
  readonly source: Source;
  /** Its field in the drill file: `restore.db.from`. */
  readonly where: string;
  /** `restic`, `borg`, `directory`, `archives` or `swarm-state`. */
  readonly field: string;
  /** As written, without `pattern`. */
  readonly address: string;
  /** The file names at the end of the address; empty if it names a directory. */
  readonly pattern: string;
  readonly location: Location;
}

interface Context {
  readonly drill: BackupDrill;
  readonly stacks: readonly StackFacts[];
  readonly base: string;
}

/** @throws DrillError `usage` for an address that the lab can't serve */
export const locateSources = (context: Context): LocatedSource[] =>
  listSources(context.drill).map(({ source, where }) => {
    const field = 'swarm-state' in source ? 'swarm-state' : storeKindOf(source).field;
    const written = String((source as Readonly<Record<string, unknown>>)[field]);
    const hasPattern = field === 'swarm-state' || (field === 'archives' && namesFiles(written));
    const [address, pattern] = hasPattern ? [posix.dirname(written), posix.basename(written)] : [written, ''];
    const path = address.replace(/^(?:local:|file:\/\/)/, '');
    // Only restic starts the path of an sftp URL at the home directory.
    const url = field === 'restic' ? address : address.replace(/^sftp:\/\//, 'ssh://');
    const location = /^[^/]*:/.test(path)
      ? locateServer(url, where, context)
      : locateOnNodes(path, where, context);
    return { source, where, field, address, pattern, location };
  });

function locateServer(text: string, where: string, { drill, stacks }: Context): Location {
  const address = parseAddress(text);
  // The message leaves out the address, which may contain a password.
  if (!address || address.kind === 'manager' || isLoopback(address))
    throw usage(
      `the lab can't simulate backup storage at the address in the field \`${where}\``,
      'In the drill file, change the address in that field to one of these: a path, a volume, `user@host:/path`, `ssh://user@host:port/path`, `s3://bucket/path` or `s3:https://host/bucket/path`. The address must not contain a password or point to localhost. The backup job must write to the same address during the drill. See docs/reference/backup-jobs.md.',
    );
  const [service] = stacks.flatMap(({ services }) => allNamed(services, hostOf(address) ?? ''));
  if (service && ![service.name, service.fullName].some((name) => name in drill['leave-out']))
    throw usage(
      `the field \`${where}\` points to the service ${service.name} in the stack, so the simulated disaster would destroy the backup too`,
      `If production runs ${service.name} on a separate machine, add the service to \`leave-out\` in the drill file. The lab then replaces the service with its own storage server, which survives the disaster. Otherwise, make the job write to storage outside the stack, and set \`${where}\` to that address.`,
    );
  return address;
}

const mountsOf = (stacks: readonly StackFacts[]): MountFacts[] =>
  stacks.flatMap(({ services }) => services.flatMap(({ mounts }) => mounts));

function locateOnNodes(text: string, where: string, { drill, stacks, base }: Context): NodeLocation {
  const volumes = stacks.flatMap((stack) => stack.volumes);
  const [first = '', ...rest] = text.split('/');
  if (allNamed(volumes, first).length > 0)
    return {
      kind: 'volume',
      volume: findNamed('volume', first, volumes, where).fullName,
      path: posix.resolve('/', ...rest),
    };

  const isMounted = (path: string): boolean =>
    mountsOf(stacks).some(
      ({ kind, source, readOnly }) =>
        kind === 'bind' && !readOnly && (isWithin(path, source) || isWithin(source, path)),
    );
  const fromDrill = posix.resolve(base, text.replace(/^~(?=\/|$)/, '/root'));
  const path = [fromDrill, ...stacks.map((stack) => fullPath(text, stack))].find(isMounted) ?? fromDrill;
  if (isOfHost(path))
    throw usage(
      `the field \`${where}\` points to the system path ${path}, which can't be used as backup storage`,
      'In the drill file, set this field to the directory that the backup job writes to. That directory must not be a system directory.',
    );
  if (isMounted(path)) return { kind: 'path', path };

  // In the lab, a volume that is bound to a directory is an ordinary volume.
  for (const volume of volumes) {
    const device = hostPathOf(volume);
    if (device !== undefined && isWithin(path, device))
      return {
        kind: 'volume',
        volume: volume.fullName,
        path: posix.resolve('/', posix.relative(device, path)),
      };
  }
  const hasScript = [drill.backup ?? []].flat().some((step) => 'run' in step);
  const inContainer = jobServicesOf(drill.backup)
    .flatMap((name) => findService(name, stacks, 'backup.in').mounts)
    .find(({ source, target }) => source !== '' && isWithin(path, target));
  if (inContainer && !hasScript)
    throw usage(
      `the field \`${where}\` points to ${text}, a path inside the backup job's container`,
      `In the drill, replace this path with the volume or host path that is mounted there: ${posix.join(inContainer.source, posix.relative(inContainer.target, path))}.`,
    );
  return { kind: 'path', path };
}

export const nodePathsOf = (sources: readonly LocatedSource[]): string[] =>
  sources.flatMap(({ location }) => (location.kind === 'path' ? location.path : []));

/** Returns the sources of the mounts that hold only backups. A mount of the application with backups in a subdirectory is still data. */
export function storageMountsOf(location: Location, stacks: readonly StackFacts[]): string[] {
  return stacks.flatMap((stack) =>
    findData(stack)
      .filter(({ kind, name, role }) => {
        if (location.kind === 'path')
          return (
            kind === 'bind' &&
            (isWithin(name, location.path) || (role === 'backup' && isWithin(location.path, name)))
          );
        if (location.kind !== 'volume' || kind !== 'volume') return false;
        const isSame = stack.volumes.some((one) => one.name === name && one.fullName === location.volume);
        return isSame && (location.path === '/' || role === 'backup');
      })
      .map(({ name }) => name),
  );
}
