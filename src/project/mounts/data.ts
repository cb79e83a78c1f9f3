// Where a stack keeps data: each volume and directory, with the service that owns it.
import type { MountFacts, ServiceFacts, StackFacts } from '../compose/facts.ts';

export interface DataPlace {
  /** Key of the volume, path on the host, or `service:/path` for a volume without a name. */
  readonly name: string;
  readonly kind: 'volume' | 'bind' | 'anonymous';
  /** - `data`: has to come back
   * - `system`: part of the host, such as its clock or Docker's socket
   * - `backup`: only services that make backups use it */
  readonly role: 'data' | 'system' | 'backup';
  readonly service: ServiceFacts;
  /** In the container of `service`. */
  readonly path: string;
  readonly others: readonly { readonly service: string; readonly path: string }[];
}

/** What each host has by itself, and whole folders that only tools look into. */
const OF_HOST = [
  /^\/$|^\/(?:(?:var\/)?run|proc|sys|dev|boot|lib\/modules|var\/log|var\/lib\/containerd)(?:\/|$)/,
  /^\/var\/lib\/docker(?:\/(?:containers|volumes))?$/,
  /^\/etc\/(?:localtime|timezone|hosts|hostname|machine-id|passwd|group|resolv\.conf|nsswitch\.conf|os-release)$/,
  /^\/etc\/(?:ssl$|ssl\/certs(?:\/|$))|^\/usr\/(?:bin|sbin|lib|share\/(?:zoneinfo|ca-certificates))(?:\/|$)/,
];
/** Docker keeps the slash at the end of `/var/lib/docker/`. */
export const isOfHost = (path: string): boolean =>
  OF_HOST.some((pattern) => pattern.test(path.replace(/(?<=.)\/+$/, '')));

/** Whether Swarm fills in the name: `files-{{.Task.Slot}}` is another volume for each task. */
export const isPerTask = (volume: string): boolean => volume.includes('{{');

/** In a drill, all tasks have one volume: it restores the data of one. */
export const withOneVolume = (stack: StackFacts): StackFacts => ({
  ...stack,
  volumes: stack.volumes.map((volume) => ({
    ...volume,
    fullName: volume.fullName.replaceAll(/\{\{[^}]*\}\}/g, '1'),
  })),
});

/** Volumes that only an image declares are not among them: no file shows them. Nor are files with test values. */
export function findData({
  services,
  testFiles = [],
}: Pick<StackFacts, 'services' | 'testFiles'>): readonly DataPlace[] {
  const uses = services.flatMap((service) =>
    service.mounts
      .filter(({ kind }) => kind !== 'tmpfs' && kind !== 'other')
      .filter(({ source }) => !testFiles.some(({ path }) => path === source))
      .map((mount) => ({ service, mount, name: nameOf(service, mount) })),
  );
  return [...Map.groupBy(uses, ({ name }) => name)].flatMap(([name, users]) => {
    const [owner] = users.toSorted((a, b) => distance(a.service, a.mount) - distance(b.service, b.mount));
    if (!owner) return [];
    const { service, mount } = owner;
    const others = users
      .filter((user) => user !== owner)
      .map((user) => ({ service: user.service.name, path: user.mount.target }));
    const kind = mount.kind as DataPlace['kind'];
    return [{ name, kind, role: roleOf(service, mount), service, path: mount.target, others }];
  });
}

const nameOf = (service: ServiceFacts, { kind, source, target }: MountFacts): string =>
  kind === 'anonymous' ? `${service.name}:${target}` : source;

/** The first service that writes owns shared data, then the first one that reads it; those that make backups come last. */
const distance = (service: ServiceFacts, mount: MountFacts): number =>
  (service.backsUp === undefined ? 0 : 2) + (mount.readOnly ? 1 : 0);

function roleOf({ backsUp }: ServiceFacts, { kind, source }: MountFacts): DataPlace['role'] {
  if (kind === 'bind' && isOfHost(source)) return 'system';
  return backsUp === undefined ? 'data' : 'backup';
}
