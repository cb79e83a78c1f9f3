// The environment in which Docker's programs read compose files on this machine.
import { homedir } from 'node:os';
import { join } from 'node:path';

/**
 * They get no other variable of this process, so that a drill reads the same on each machine. Their configuration and plugins stay those of
 * this account, also if the drill sets production's HOME.
 * @param env the values of the drill file
 */
export const environmentIn = (
  folder: string,
  env: Readonly<Record<string, string>>,
): Record<string, string | undefined> => ({
  PATH: process.env['PATH'],
  HOME: process.env['HOME'],
  DOCKER_CONFIG: process.env['DOCKER_CONFIG'] ?? join(homedir(), '.docker'),
  PWD: folder,
  ...env,
});

/** Compose's own settings: https://docs.docker.com/compose/how-tos/environment-variables/envvars/ */
const OF_COMPOSE =
  /^COMPOSE_(?:FILE|PATH_SEPARATOR|ENV_FILES|DISABLE_ENV_FILE|CONVERT_WINDOWS_PATHS|(?:IGNORE|REMOVE)_ORPHANS|PARALLEL_LIMIT|ANSI|STATUS_STDOUT|MENU|PROGRESS|BAKE|COMPATIBILITY|EXPERIMENTAL\w*)$/;
const OF_PROGRAMS =
  /^(?:PATH|PWD|IFS|TMPDIR|PS4|SHELLOPTS|GCONV_PATH|GODEBUG)$|^(?:LD_|DYLD_|BASH|DOCKER_(?:HOST|CONTEXT|CONFIG|CERT|CLI|TLS)|BUILDX_|SSH_A|XDG_|GIT_(?:SSH|CONFIG|EXEC))/;

/** Whether Docker, a shell or the dynamic loader would act on the variable. A backup must not set these. */
export const controlsPrograms = (name: string): boolean => OF_PROGRAMS.test(name) || OF_COMPOSE.test(name);
