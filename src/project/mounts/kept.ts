// The places of a stack that may have data, with what their paths suggest: only a person, a backup or git says what brings them back.
import { oneNamed } from '../compose/by-name.ts';
import type { ServiceFacts, StackFacts } from '../compose/facts.ts';
import { isDataDirectory } from '../../databases/recognise.ts';
import { type DataPlace, findData } from './data.ts';
import { isWithin } from './project.ts';

export interface KeptPlace extends DataPlace {
  /** The database whose own files are there: its dump has the same data. */
  readonly server: ServiceFacts | undefined;
  /** Whether it is gone after each restart anyway. */
  readonly isInMemory: boolean;
  /** Why it may be restored empty, as the words in its path suggest. A mail server has its accounts in such places, too: never decide by it. */
  readonly guess: string | undefined;
}

/** Returns everything but parts of the host, such as its clock. */
export const findKept = (stack: StackFacts): KeptPlace[] =>
  findData(stack)
    .filter(({ role }) => role !== 'system')
    .map((place) => {
      const users = [{ service: place.service.name, path: place.path }, ...place.others];
      const [server] = users.flatMap(({ service: name, path }) => {
        const service = oneNamed(stack.services, name);
        return service && isDataDirectory(service, path) ? [service] : [];
      });
      const { type } = oneNamed(stack.volumes, place.name)?.driverOptions ?? {};
      return { ...place, server, isInMemory: type === 'tmpfs', guess: whyEmpty(place) };
    });

/** Whether a service may write to this path of the host, or to a folder that has it. */
export const isWritten = (path: string, stacks: readonly Pick<StackFacts, 'services'>[]): boolean =>
  stacks.some(({ services }) =>
    services.some(({ mounts }) =>
      mounts.some(({ kind, source, readOnly }) => kind === 'bind' && !readOnly && isWithin(path, source)),
    ),
  );

const REBUILT = /^\/(?:var\/)?(?:cache|tmp)(?:\/|$)|(?:^|[-_./:])(?:cache|tmp)$/i;
const LOGS = /^\/var\/log(?:\/|$)|(?:^|[-_./:])logs?$/i;
const SOCKETS = /^(?:\/var)?\/run\/(?:mysqld|postgresql|redis|php)/;
export const FIRST_START = /^\/docker-entrypoint-init/;
const DUMPS = /(?:^|[-_./])(?:backups?|dumps?)$/i;

function whyEmpty({ kind, name, path }: DataPlace): string | undefined {
  if (REBUILT.test(path) || (kind !== 'bind' && REBUILT.test(name))) return 'rebuilt at start';
  if (LOGS.test(path)) return 'logs';
  if (SOCKETS.test(path)) return 'sockets';
  if (FIRST_START.test(path)) return 'scripts for the first start';
  return DUMPS.test(name) ? 'it has backups' : undefined;
}
