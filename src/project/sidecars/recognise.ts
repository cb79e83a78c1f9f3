// Decides which services must not start on restored data before a person has checked it: a backup of it can replace the good backups.
import { kindOfImage } from '../../databases/recognise.ts';
import type { ServiceFacts } from '../compose/facts.ts';
import { backupReason, backupVariablesOf, schedulerReason } from '../compose/roles.ts';
import { findBackupCall } from './backup-calls.ts';
import type { Container } from './container.ts';

export interface Candidate extends Pick<ServiceFacts, 'name' | 'fullName' | 'image' | 'run' | 'environment'> {
  /** Whether it is known to be part of the application: others reach it, or wait for it. */
  readonly isApplication: boolean;
  readonly container: Container;
}

/** Whether a proxy sends it requests. */
export const hasProxyLabels = (labels: Readonly<Record<string, string>>): boolean =>
  Object.keys(labels).some((label) => /^(?:traefik\.(?:http|tcp|frontend|port)|caddy)\b/.test(label));

/**
 * Returns the backup sidecars and schedulers: by full name, what shows it.
 * @param isShared whether the application has a variable, too: a shared env file gives RESTIC_REPOSITORY to every service
 */
export function recogniseSidecars(
  services: readonly Candidate[],
  isShared: (variable: string) => boolean,
): Map<string, string> {
  const reasonFor = (service: Candidate): string | undefined =>
    backupReason(
      service.name,
      backupVariablesOf(service).every(isShared) ? { ...service, environment: {} } : service,
    ) ??
    schedulerReason(service) ??
    findBackupCall(service.container, service.isApplication || isPlainServer(service));
  return new Map(
    services.flatMap((service) => {
      const reason = reasonFor(service);
      return reason === undefined ? [] : [[service.fullName, reason]];
    }),
  );
}

/** Whether it runs the database server of its image, with options at most. */
const isPlainServer = ({ image, run }: Candidate): boolean =>
  kindOfImage(image) !== undefined && /^\s*(?:-|$)/.test(run);
