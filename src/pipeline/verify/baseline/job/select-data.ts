// Decides which of the stacks' mounts and database servers the backup job has to cover.
import { runsSql } from '../../../../databases/recognise.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { isFromBackup, type Target } from '../../../../project/drill-file/targets.ts';
import { servicesToStart } from '../../../deploy/session.ts';
import {
  below,
  type DataMount,
  disposableNames,
  type Drilled,
  isServer,
  listDataMounts,
  loadsInto,
} from '../stack/data-mounts.ts';

export interface SelectedServer {
  readonly service: ServiceFacts;
  /** The entries of `restore` for the server or its files. */
  readonly targets: readonly Target[];
  /** Databases, tables or key prefixes that are declared `empty`. */
  readonly excluded: readonly string[];
}

/** Of a disposable mount, only what `restore` fills is compared. */
export const hasFilesToCompare = ({
  server,
  disposable,
  included,
  hasTarget,
  isWritable,
  place,
}: DataMount): boolean =>
  !server &&
  (disposable === undefined ? hasTarget || (isWritable && place.role === 'data') : included.length > 0);

/** A server without SQL, a volume or an entry in `restore` is taken for a cache. */
export function selectServers(session: Drilled, targets: readonly Target[]): SelectedServer[] {
  const mounts = listDataMounts(session, { targets });
  return servicesToStart(session)
    .filter((service) => isServer(service, targets) && service.replicas > 0)
    .flatMap((service) => {
      const own = mounts.filter(({ server }) => server?.fullName === service.fullName);
      const entries = [
        ...targets.filter((target) => loadsInto(target, service)),
        ...own.flatMap((mount) => mount.targets),
      ];
      const restoring = entries.filter(isFromBackup);
      const isDisposable = [service.name, service.fullName].some((one) =>
        disposableNames(targets).includes(one),
      );
      const needsNoBackup = entries.length > 0 || isDisposable || (own.length === 0 && !runsSql(service));
      if (restoring.length === 0 && needsNoBackup) return [];
      const names = [service.name, service.fullName, ...own.map(({ name }) => name)];
      // A dump tells the kind of a server whose image does not.
      const dump = restoring.find((one) => one.kind === 'dump');
      const database = service.database ?? (dump?.database as ServiceFacts['database']);
      return [
        {
          service: { ...service, database },
          targets: restoring,
          excluded: below(names, disposableNames(targets)).filter(
            (name) => !restoring.some((one) => one.kind === 'dump' && one.databaseName === name),
          ),
        },
      ];
    });
}
