// Pairs production's volumes and bind mounts with those of the restore, by service and container path: host paths differ between machines.
import { posix } from 'node:path';
import { isKnownSidecar } from '../../../project/compose/roles.ts';
import { databaseOf, isDataDirectory } from '../../../databases/recognise.ts';
import type { Manifest, Mount } from './manifest/format.ts';
import { oneNamed } from '../../../project/compose/by-name.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import type { Session } from '../../deploy/session.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { isAbout } from '../../../project/drill-file/is-about.ts';
import type { FilesTarget, Target } from '../../../project/drill-file/targets.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { nameInDrill } from '../../locate/origins/missing-entries.ts';
import { isOfHost } from '../../../project/mounts/data.ts';
import { findKept } from '../../../project/mounts/kept.ts';
import { anonymousVolume } from '../../../project/mounts/lookup.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { findExclusions } from './exclusions.ts';
import { matchProjects } from './projects.ts';

export interface Restore {
  /** With the services that really run, which a runbook decides. */
  readonly asked: Pick<Session, 'stacks' | 'leftOut'>;
  readonly drill: Pick<BackupDrill, 'restore' | 'unused'>;
  readonly targets: readonly Target[];
  readonly found: { readonly stored: readonly StoredTarget[] };
  /** Whether `restore --only` has left the other mounts alone. */
  readonly isPartial?: boolean | undefined;
  /** Set if only these were restored. */
  readonly replaced?: { readonly mounts: readonly { readonly name: string }[] };
}

interface Use {
  readonly stack: StackFacts;
  /** Undefined if no compose file has it. */
  readonly service: ServiceFacts | undefined;
  readonly serviceName: string;
  readonly path: string;
}

export interface MatchedMount {
  readonly manifest: Manifest;
  readonly mount: Mount;
  /** As a drill file calls it: `uploads`, `./data`, `web:/data`. */
  readonly name: string;
  /** The full name of the restored volume, or the path of the restored directory. */
  readonly source: string;
  /** Whether a compose file mentions it. */
  readonly isDeclared: boolean;
  readonly uses: readonly Use[];
  /** The entries that restore it, a directory in it, or one above it. */
  readonly entries: readonly StoredTarget<FilesTarget>[];
  /** Paths in it that are compared separately, or that the drill leaves out. */
  readonly except: readonly string[];
}

/** Returns the mounts whose files the restore has to have. The data directory of a server is compared by its tables instead. */
export function matchMounts(manifests: readonly Manifest[], restore: Restore): MatchedMount[] {
  const { stacks, leftOut } = restore.asked;
  const projects = matchProjects(manifests, stacks);
  const usesOf = ({ uses }: Mount): Use[] =>
    uses.flatMap(({ project, service: serviceName, path }) => {
      const stack = projects.get(project);
      const service = stack && oneNamed(stack.services, serviceName);
      return !stack || (service && leftOut.has(service.fullName))
        ? []
        : { stack, service, serviceName, path };
    });
  return manifests.flatMap((manifest) => {
    const own = manifest.mounts.filter((mount) => !isOfHost(mount.source) && usesOf(mount).length > 0);
    return own.flatMap((mount) => {
      const matched = matchMount(manifest, mount, usesOf(mount), restore);
      // Each of these has its own result. A mount of another project hides nothing.
      const nested = own
        .filter((other) => other !== mount && isWithin(other.source, mount.source))
        .filter((other) => usesOf(other).some(({ service }) => !isKnownSidecar(service)))
        .map((other) => posix.relative(mount.source, other.source));
      return matched ? { ...matched, except: [...matched.except, ...nested] } : [];
    });
  });
}

function matchMount(
  manifest: Manifest,
  mount: Mount,
  uses: readonly Use[],
  restore: Restore,
): MatchedMount | undefined {
  const { asked, drill, targets, found, replaced, isPartial } = restore;
  const located = uses.map((use) => locate(mount, use));
  const own = located.find(({ isDeclared }) => isDeclared) ?? located[0];
  if (!own) return undefined;
  const { stack, written, source, isDeclared } = own;
  const overlaps = (other: string): boolean => isWithin(source, other) || isWithin(other, source);
  if (replaced && !replaced.mounts.some(({ name }) => overlaps(name))) return undefined;
  const entries = found.stored.filter(
    (one): one is StoredTarget<FilesTarget> =>
      one.target.kind === 'files' && !one.target.forRunbook && overlaps(one.target.source),
  );
  if (uses.some(({ service, path }) => service && isDataDirectory(service, path))) return undefined;
  if (entries.length === 0 && (isPartial || isFilledOtherwise(own, uses, targets))) return undefined;
  const names = [
    written,
    source,
    ...uses.flatMap((use) => namesOfService(use).map((name) => `${name}:${use.path}`)),
  ];
  const services = entries.length > 0 ? [] : uses.flatMap(namesOfService);
  const except = findExclusions(drill, { mount, names, services });
  if (except.includes('')) return undefined;
  const name = nameInDrill({ name: written, isOfProject: false, stack }, asked.stacks);
  return { manifest, mount, name, source, isDeclared, uses, entries, except };
}

/** A name that a volume has, too, means the volume. */
const namesOfService = ({ service, stack }: Use): string[] =>
  service ? [service.name, service.fullName].filter((name) => !oneNamed(stack.volumes, name)) : [];

interface Located extends Pick<MatchedMount, 'source' | 'isDeclared'> {
  readonly stack: StackFacts;
  /** As in the compose file, with a full path. */
  readonly written: string;
}

function locate(mount: Mount, { stack, service, serviceName, path }: Use): Located {
  const declared = service?.mounts.find(({ target }) => posix.resolve('/', target) === path);
  if (declared?.kind === 'bind')
    return { stack, written: declared.source, source: declared.source, isDeclared: true };
  const volume =
    declared?.kind === 'volume'
      ? oneNamed(stack.volumes, declared.source)
      : stack.volumes.find(({ fullName }) => fullName === mount.source);
  if (volume) return { stack, written: volume.name, source: volume.fullName, isDeclared: true };
  return {
    stack,
    written: declared || mount.kind === 'anonymous' ? `${serviceName}:${path}` : mount.source,
    source: service ? anonymousVolume(service.fullName, path) : mount.source,
    isDeclared: declared !== undefined,
  };
}

/** Whether it needs no files from the backup: it is in memory, holds the backups themselves, or is filled by a database or its tool. */
function isFilledOtherwise(
  { stack, written }: Located,
  uses: readonly Use[],
  targets: readonly Target[],
): boolean {
  if (uses.every(({ service }) => isKnownSidecar(service))) return true;
  if (
    uses.some(
      ({ service, path }) =>
        service && databaseOf(service)?.data.test(path) === true && isLoaded(service, targets),
    )
  )
    return true;
  const place = findKept(stack).find(({ name }) => name === written);
  const isByServer = (target: Target): boolean =>
    target.kind === 'load' || (target.kind === 'dump' && !target.file);
  return (
    place !== undefined &&
    (place.isInMemory || targets.some((one) => isByServer(one) && isAbout(one, place, stack)))
  );
}

/** A runbook may load any server. */
const isLoaded = ({ fullName }: ServiceFacts, targets: readonly Target[]): boolean =>
  targets.some((one) => ('service' in one ? one.service.fullName === fullName : 'forRunbook' in one));
