// Decides by its path whether a file is secret, and whether it may be hashed. The reader also looks at its content.
import { SQLITE_LOG } from '../../../pipeline/verify/production/manifest/format.ts';
import { isSecretFile } from '../../../pipeline/verify/production/manifest/secret-files.ts';
import { isServerData } from '../databases/servers.ts';
import type { LiveContainer } from '../live.ts';
import { type LiveMount, pathBelow } from '../mounts.ts';

const ENV_FILES_LABEL = 'com.docker.compose.project.environment_file';

/** @param containers all of them: the secrets of one may be in the bind mount of another */
export function secretIn(mount: LiveMount, containers: readonly LiveContainer[]): (path: string) => boolean {
  const isNamed = isBelowAny([
    ...containers.flatMap(secretsOnHost).map((path) => pathBelow(mount.hostPath, path)),
    ...mount.uses.flatMap((use) => secretsInside(use.container).map((path) => pathBelow(use.path, path))),
  ]);
  const roots = [mount.hostPath, ...mount.uses.map(({ path }) => path)];
  const isSecretDirectory = roots.some((root) => isSecretFile(`${root}/`));
  return (path) =>
    isSecretDirectory || isNamed(path) || (path === '' ? roots.some(isSecretFile) : isSecretFile(path));
}

/** @param containers all of them: the data directory of one may be in the bind mount of another */
export function hashableIn(
  mount: LiveMount,
  containers: readonly LiveContainer[],
): (path: string) => boolean {
  const isSecret = secretIn(mount, containers);
  const isOfServer = isBelowAny(
    containers.flatMap(serverDataOnHost).map((path) => pathBelow(mount.hostPath, path)),
  );
  return (path) =>
    // A name that is not UTF-8 can't be opened again.
    !path.includes('\uFFFD') && !SQLITE_LOG.test(path) && !isOfServer(path) && !isSecret(path);
}

function isBelowAny(paths: readonly (string | undefined)[]): (path: string) => boolean {
  const inMount = paths.filter((path) => path !== undefined);
  return (path) => inMount.some((one) => one === '' || pathBelow(one, path) !== undefined);
}

/** Compose mounts each of a service's `secrets` from the host. */
const secretsOnHost = ({ inspection: { Config, Mounts } }: LiveContainer): string[] => [
  ...(Config.Labels[ENV_FILES_LABEL]?.split(',') ?? []),
  ...Mounts.filter(({ Destination }) => isSecretFile(Destination)).map(({ Source }) => Source),
];

const serverDataOnHost = (container: LiveContainer): string[] =>
  container.inspection.Mounts.filter(({ Destination }) => isServerData(container, Destination)).map(
    ({ Source }) => Source,
  );

/** As in `DB_PASSWORD_FILE=/data/db`. */
const secretsInside = ({ environment }: LiveContainer): string[] =>
  Object.entries(environment)
    .filter(([name]) => name.endsWith('_FILE') || isSecretFile(name))
    .map(([, path]) => path);
