// Finds the services that must not start before a person has checked the restored data: a backup of it can prune the good backups.
import { servicesOf } from '../../../pipeline/deploy/session.ts';
import { listAskedServices, type ReadDrill } from '../../../drill-kinds/real-restore.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { backupVariablesOf, isSidecarByVariable } from '../../../project/compose/roles.ts';
import { loadingServers } from '../../../project/drill-file/early-services.ts';

/** Returns the backup sidecars and schedulers that are not in `leave-out`: by full name, what shows it. */
export function findSidecars(read: ReadDrill): Map<string, string> {
  const services = servicesOf(read);
  // A backup can only be loaded into a service that runs.
  const loading = loadingServers(read.targets).map(({ fullName }) => fullName);
  // A command may well run in the sidecar, to list its snapshots.
  const expect = read.drill.expect.filter((one) => !('command' in one));
  const needed = [...loading, ...listAskedServices({ ...read, drill: { ...read.drill, expect } })];
  const application = services.filter(({ fullName }) => needed.includes(fullName));
  // A shared env file gives RESTIC_REPOSITORY to the application, too.
  const isShared = (variable: string): boolean =>
    application.some(({ environment }) => variable in environment) ||
    services.every(({ environment }) => variable in environment);
  const reasonFor = (service: ServiceFacts): string | undefined =>
    isSidecarByVariable(service) && backupVariablesOf(service).every(isShared)
      ? service.schedules
      : (service.backsUp ?? service.schedules);
  return new Map(
    services.flatMap((service) => {
      const reason = reasonFor(service);
      return reason === undefined || loading.includes(service.fullName) ? [] : [[service.fullName, reason]];
    }),
  );
}
