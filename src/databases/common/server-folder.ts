// Where a stopped database server has its files, and whose they have to be: its own image says so.
import { usage } from '../../support/errors.ts';
import type { Restoring } from '../tool.ts';

export interface ServerFolder {
  readonly path: string;
  /** `999:999`. */
  readonly owner: string;
}

/** A container of root hands over to the user of the database. A folder that is no volume is gone with the container. */
const ASK = `path=\${GIVEN:-\${PGDATA:-$USUAL}}
if [ "$(id -u)" = 0 ]; then owner=$(id -u "$ACCOUNT"):$(id -g "$ACCOUNT"); else owner=$(id -u):$(id -g); fi
printf '%s\\n' "$owner" "$path"`;

/** Returns the directory that the command of the service names; empty if it names none. */
export const givenDataDirectory = ({ run }: Pick<Restoring['service'], 'run'>): string =>
  /(?:--datadir[= ]|\s-D ?)(\/\S*)/.exec(` ${run}`)?.[1] ?? '';

/** @param usual folder and user of the official image @throws DrillError `usage` if the service mounts nothing there */
export async function findServerFolder(
  { service, run }: Restoring,
  usual: { readonly path: string; readonly user: string },
): Promise<ServerFolder> {
  const env = { GIVEN: givenDataDirectory(service), USUAL: usual.path, ACCOUNT: usual.user };
  const [owner = '', path = ''] = (await run({ program: 'id', command: ASK, isOwn: true, env })).split('\n');
  const isKept = service.mounts.some(
    ({ kind, target }) =>
      (kind === 'volume' || kind === 'bind') && `${path}/`.startsWith(target.replace(/\/*$/, '/')),
  );
  if (isKept) return { path, owner };
  throw usage(
    `service ${service.name} keeps its files in ${path}, but mounts no named volume or host directory there`,
    `The restore writes the database files before the server starts, which works only on a mount. In the compose file that production uses, mount a named volume or a host directory at ${path}.`,
  );
}
