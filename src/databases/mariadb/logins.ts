// The accounts that the image of a MariaDB or MySQL server may have created, the one with the most rights first.
import { readImageSettings, readLine } from '../../lab/containers/server-process.ts';
import type { ServiceTask } from '../../lab/containers/task.ts';
import { knowNames, knowSecrets } from '../../support/redaction/names.ts';

export interface Login {
  readonly user: string;
  /** Stays in memory. */
  readonly password: string;
}

export const HOW_TO_LET_IN =
  'In the environment of the service, set MARIADB_ROOT_PASSWORD or MYSQL_ROOT_PASSWORD (or a _FILE variant) to the correct root password. A database that is restored from its data files keeps the password that it had at the time of the backup.';

/** The first start is at the beginning of a log, and few services log more than this in a drill. */
const LOG_LINES = 10_000;

/** @param named the account that a drill in TypeScript names @throws DrillError `no-access` */
export async function readLogins(
  task: ServiceTask,
  named: { readonly user?: string; readonly passwordFile?: string },
): Promise<{ readonly logins: readonly Login[]; readonly database: string | undefined }> {
  const read = await readImageSettings(task);
  // Images of MariaDB know both names.
  const setting = (name: string): Promise<string> => read(`MARIADB_${name}`, `MYSQL_${name}`);
  const root = (await setting('ROOT_USER')) || 'root';
  const application = await setting('USER');
  const isRandom = (await setting('RANDOM_ROOT_PASSWORD')) !== '';
  const ofImage = [
    { user: root, password: isRandom ? await readGenerated(task) : await setting('ROOT_PASSWORD') },
    // At LinuxServer.io, only root of other hosts gets the password.
    { user: root, password: '' },
    ...(application === '' ? [] : [{ user: application, password: await setting('PASSWORD') }]),
  ];
  const { user = isRandom && application !== '' ? application : root, passwordFile } = named;
  const ofNamed = ofImage.filter((one) => one.user === user);
  let logins = ofImage;
  if (passwordFile !== undefined) logins = [{ user, password: await readLine(task, passwordFile) }];
  else if (named.user !== undefined)
    logins = ofNamed.length > 0 ? ofNamed : [{ user, password: await setting('ROOT_PASSWORD') }];
  knowNames(logins.map((one) => one.user));
  knowSecrets(logins.map((one) => one.password));
  return { logins, database: (await setting('DATABASE')) || undefined };
}

/** The official images log the password that they have made up. */
async function readGenerated({ node, id }: ServiceTask): Promise<string> {
  const log = await node.engine.containers.logs(id, { tail: LOG_LINES });
  return [...log.matchAll(/GENERATED ROOT PASSWORD: (.+)$/gm)].at(-1)?.[1]?.trim() ?? '';
}
