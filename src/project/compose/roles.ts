// Recognises what a service is: a database, one that makes backups, or a scheduler that starts others.
import { programsOfAll } from '../../databases/all.ts';
import { shortNameOf } from '../../lab/named/name.ts';
import { isDataDirectory, kindOfImage, kindOfService } from '../../databases/recognise.ts';
import type { ServiceFacts, StackFacts } from './facts.ts';

/** The programs that make backups, to be put into a larger pattern. */
export const BACKUP_TOOLS = `${programsOfAll('dumpers', 'copiers')}|restic|borg(?:matic)?|rclone|duplicity|kopia|rdiff-backup`;
const TOOLS = new RegExp(String.raw`\b(${BACKUP_TOOLS})\b`);
const BACKUP_IMAGES =
  /(?:^|[-_])(?:backups?|dump|restic\w*|rest-server|autorestic|backrest|zerobyte|resticker|borg\w*|duplicati|duplicity|kopia)(?:[-_]|$)/;
const VARIABLES = /^(?:RESTIC_REPOSITORY|BORG_REPO|BACKUP_CRON|BACKUP_CRON_EXPRESSION)/;
const SCHEDULERS = /^(?:swarm-cronjob|ofelia|swarm-scheduler)$/;

/** Returns why the service looks like one that makes backups, as a clause: `runs pg_dump`. */
export function backupReason(
  name: string,
  { image, run, environment }: Pick<ServiceFacts, 'image' | 'environment' | 'run'>,
): string | undefined {
  // A server may use such a tool to archive its own log.
  const [, tool] = (!run.includes('archive_command') && TOOLS.exec(run)) || [];
  if (tool) return `runs ${tool}`;
  if (BACKUP_IMAGES.test(shortNameOf(image))) return `its image is ${shortNameOf(image)}`;
  const [variable] = backupVariablesOf({ environment });
  if (variable) return `has ${variable}`;
  const isNamed = /(?:^|[-_.])(?:backups?|dumps?)(?:[-_.]|$)/i.test(name);
  return isNamed && (kindOfImage(image) === undefined || run.trim()) ? 'its name says so' : undefined;
}

export const backupVariablesOf = ({ environment }: Pick<ServiceFacts, 'environment'>): string[] =>
  Object.keys(environment).filter((one) => VARIABLES.test(one));

/** Whether nothing but a variable suggests that the service makes backups. */
const isSidecarByVariable = (service: ServiceFacts): boolean =>
  service.backsUp !== undefined && !backupReason(service.name, { ...service, environment: {} });

/** Whether its image or its command shows that the service makes backups. Its name or a variable is only a guess. */
export const isKnownSidecar = (service: ServiceFacts | undefined): boolean =>
  service?.backsUp !== undefined && backupReason('', { ...service, environment: {} }) !== undefined;

/**
 * A drill of the backup job does not compare the volumes of a sidecar, so there a guess must not make one. A name counts if the job runs in
 * that service. A variable never does: a shared env file gives RESTIC_REPOSITORY to every service.
 * @param ofJob the services that the job runs in, as the drill file names them
 */
export function withoutGuessedSidecars(stack: StackFacts, ofJob: readonly string[]): StackFacts {
  const kinds = stack.services.flatMap(({ image }) => kindOfImage(image) ?? []);
  const runsJob = ({ name, fullName }: ServiceFacts): boolean =>
    ofJob.includes(name) || ofJob.includes(fullName);
  const isConfirmed = (service: ServiceFacts): boolean =>
    isKnownSidecar(service) || (!isSidecarByVariable(service) && runsJob(service));
  const services = stack.services.map((service) => {
    if (runsJob(service) && isDatabaseClient(service, stack))
      return { ...service, backsUp: 'the job runs in it', database: undefined };
    return service.backsUp === undefined || isConfirmed(service)
      ? service
      : { ...service, backsUp: undefined, database: kindOfService(service, kinds) };
  });
  return { ...stack, services };
}

/** Whether it has a server's image only for the client: its own command, no data directory, and the address of another server. */
const isDatabaseClient = (service: ServiceFacts, { services }: StackFacts): boolean =>
  service.database !== undefined &&
  /^\s*[^\s-]/.test(service.run) &&
  !new RegExp(programsOfAll('servers')).test(service.run) &&
  !service.mounts.some(({ target }) => isDataDirectory(service, target)) &&
  services.some(
    (other) =>
      other !== service &&
      other.database === service.database &&
      Object.values(service.environment).includes(other.name),
  );

export const schedulerReason = ({ image }: Pick<ServiceFacts, 'image'>): string | undefined =>
  SCHEDULERS.test(shortNameOf(image)) ? `its image is ${shortNameOf(image)}` : undefined;
