// Names the services that start, and can write to the backup source. One of them may have a backup job that nothing else shows.
import { existsSync, realpathSync } from 'node:fs';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { sourcesOf } from '../../pipeline/plan/machine-needs.ts';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { nameOf } from '../../project/compose/names.ts';
import { overlap } from '../../project/drill-file/early-services.ts';
import { storeKindOf, type StoreSource } from '../../sources/kinds.ts';
import { resolvePath } from '../../sources/tool.ts';
import { note, type Row } from './row.ts';

export function describeSourceWriters(
  { drill, base, stacks }: Pick<ReadDrill, 'drill' | 'base' | 'stacks'>,
  started: readonly ServiceFacts[],
): Row {
  const sources = sourcesOf(drill).filter((one): one is StoreSource => !('swarm-state' in one));
  const writers = stacks.flatMap((stack) =>
    stack.services
      .filter((service) => started.includes(service))
      .flatMap((service) => {
        const ways = new Set(sources.flatMap((source) => waysTo(source, base, service, stack)));
        return ways.size === 0 ? [] : `${nameOf(service, stacks)} (${[...ways].join(', ')})`;
      }),
  );
  return note(
    'will start, and can write to the backup source',
    writers.join(', '),
    'If one of them makes or deletes backups, add it to `leave-out` in the drill file, so that it waits.',
  );
}

/** Returns a clause for each. It names no value of a variable, which may have a password. */
function waysTo(source: StoreSource, base: string, service: ServiceFacts, { volumes }: StackFacts): string[] {
  const kind = storeKindOf(source);
  const { path } = kind.placeOf(source);
  if (path === undefined) {
    const address = String(Reflect.get(source, kind.field)).replace(/\/$/, '');
    const variables = Object.entries(service.environment).filter(([, value]) => value.includes(address));
    return [
      ...variables.map(([name]) => `has its address in ${name}`),
      ...(service.run.includes(address) ? ['has its address in its command'] : []),
    ];
  }
  const directory = resolvePath(base, path);
  return service.mounts.flatMap(({ kind, source: name, target, readOnly }) => {
    const volume = volumes.find((one) => kind === 'volume' && one.name === name);
    const onHost = volume
      ? (volume.driverOptions['device'] ?? `/var/lib/docker/volumes/${volume.fullName}/_data`)
      : name;
    return !readOnly && onHost.startsWith('/') && overlap(realPath(onHost), realPath(directory))
      ? `mounts it at ${target}`
      : [];
  });
}

const realPath = (path: string): string => (existsSync(path) ? realpathSync(path) : path);
