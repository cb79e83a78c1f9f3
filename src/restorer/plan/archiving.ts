// Finds the servers that archive their log into production's repository, and decides whether the user has to say what the restore is for.
import { text } from 'node:stream/consumers';
import type { Archiving } from '../../databases/archiving.ts';
import { databaseOf } from '../../databases/recognise.ts';
import { hereOf, type ServiceFacts } from '../../project/compose/facts.ts';
import { textOf } from '../../project/compose/raw.ts';
import { isPhysical } from '../../project/drill-file/load-target.ts';
import { readText } from '../../support/read-text.ts';
import type { Purpose } from '../machine/record.ts';
import { type RestoreRequest, stackOf } from './request.ts';
import { note, type Row } from './row.ts';
import { startedServices } from './services.ts';
import type { Survey } from './survey.ts';

export interface Archiver {
  readonly service: ServiceFacts;
  readonly archiving: Archiving;
}

/** Returns the started servers of a kind that can archive. */
export const listArchivers = (request: RestoreRequest): Archiver[] =>
  startedServices(request).flatMap((service) => {
    const archiving = databaseOf(service)?.archiving;
    return archiving ? { service, archiving } : [];
  });

/** Whether the server continues the log of the archive. One that loads a dump or a copy of its files writes the same names again. */
export const continuesArchive = ({ targets }: RestoreRequest, service: ServiceFacts): boolean =>
  targets.some((one) => one.kind === 'load' && one.service === service && isPhysical(one));

/** What only the image or the restored files show is found just before the server starts: see `guardArchiving`. */
export async function findArchiving(request: RestoreRequest): Promise<ServiceFacts[]> {
  const found = listArchivers(request).map(async (one) =>
    continuesArchive(request, one.service) || (await readSettings(request, one)).some(one.archiving.isSetIn)
      ? [one.service]
      : [],
  );
  return (await Promise.all(found)).flat();
}

/** Returns its command and variables, the files that it mounts, and the configuration in a copy of its data directory. */
async function readSettings(request: RestoreRequest, { service, archiving }: Archiver): Promise<string[]> {
  const stack = stackOf(service, request);
  const configs = stack.configs.filter(({ name }) => service.configs.includes(name));
  const mounted = [
    ...configs.flatMap(({ file }) => file ?? []),
    ...service.mounts.flatMap(({ kind, source }) => (kind === 'bind' ? source : [])),
  ].map((file) => readText(hereOf(stack, file), { bytes: 2 ** 20, of: 'a configuration file' }));
  const copied = request.found.stored.flatMap(({ target, item: { location } }) =>
    target.kind === 'files' && target.services.includes(service.fullName) && location
      ? Iterator.from(location.below ?? [])
          .filter(({ type, path }) => type === 'file' && archiving.settingsFile.test(path))
          .map(async (file) => text(await location.point.open(file)))
          .toArray()
      : [],
  );
  return [
    service.run,
    ...Object.entries(service.environment).map((pair) => pair.join('=')),
    ...configs.map(({ fields }) => textOf(fields.content)),
    // Most mounts are directories, or exist only on the machine.
    ...(await Promise.all([...mounted, ...copied].map((reading) => reading.catch(() => '')))),
  ];
}

interface Situation {
  readonly request: RestoreRequest;
  readonly survey: Survey;
}

/** Returns undefined if only the user knows. A project that already runs on the machine is production, unless a trial has put it there. */
export function purposeOf({ request, survey: { inUse, machines } }: Situation): Purpose | undefined {
  if (request.purpose) return request.purpose;
  if (machines.some(({ lastPurpose }) => lastPurpose === 'trial')) return undefined;
  const isRetry = machines.some(({ record }) => record?.purpose === 'replacement');
  const servers = listArchivers(request).map(({ service }) => service.fullName);
  const hasServerData = machines.some(({ places }) =>
    places.some(
      ({ has, services }) => has === 'data of the user' && services.some((one) => servers.includes(one)),
    ),
  );
  return isRetry || inUse.length > 0 || hasServerData ? 'replacement' : undefined;
}

export const STATE_PURPOSE =
  'If production goes on elsewhere, add --trial. If this machine takes its place, add --replace-production.';

export function describeArchiving(plan: Situation & { readonly archiving: readonly ServiceFacts[] }): Row[] {
  const purpose = purposeOf(plan);
  return listArchivers(plan.request)
    .filter(({ service }) => plan.archiving.includes(service))
    .map(({ service, archiving: { words } }) => {
      if (purpose === 'trial')
        return note(
          service.name,
          `${words.archives} in production, and will run with ${words.off} in this trial`,
        );
      if (purpose === undefined)
        return note(
          service.name,
          `${words.archives} into production's repository, which only one server may do`,
          STATE_PURPOSE,
        );
      return note(
        service.name,
        `${words.archives} into production's repository as soon as it starts`,
        plan.request.purpose ? undefined : 'If this machine is not production, add --trial.',
      );
    });
}
