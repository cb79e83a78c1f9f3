// Which compose files a restore writes, and what the plan says of them. Docker reads them on this computer, so those of the backup need a
// local restore. A remote machine gets a copy of the others.
import { existsSync, lstatSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { BackedUpFile } from '../../project/compose/facts.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { commandLine } from '../../support/program/shell.ts';
import type { Machine } from '../machine/machine.ts';
import { listOwnFiles } from './needed.ts';
import type { RestoreRequest } from './request.ts';
import type { Place } from './places.ts';
import { note, ok, type Row, stop } from './row.ts';

type Address = Pick<Machine, 'address' | 'selector' | 'hasOwnCli'>;

const isRemote = ({ address, selector, hasOwnCli }: Address): boolean =>
  !hasOwnCli && !address.startsWith('unix:') && selector !== '';

/** Returns what `docker compose` needs on a remote machine. A swarm stores its stacks itself, and `--only` finds the project in place. */
export async function filesToCopy(
  { stacks, env, only }: Pick<RestoreRequest, 'stacks' | 'env' | 'only'>,
  machine: Address,
): Promise<BackedUpFile[]> {
  if (only || !isRemote(machine)) return [];
  const projects = stacks.filter(({ project, backedUp }) => project && !backedUp);
  const mounted = projects
    .flatMap(({ secrets, configs }) => [...secrets, ...configs])
    .map(({ file }) => file);
  const paths = (await Promise.all(projects.map((stack) => listOwnFiles(stack, env)))).flat();
  return [...new Set(paths)]
    .filter((path) => existsSync(path) && statSync(path).isFile())
    .map((path) => {
      const { uid, gid, mode } = statSync(path);
      const isMounted = mounted.includes(path);
      // A service may read a mounted file as any user. A group of this computer means nothing there.
      const copyMode = isMounted ? mode & 0o777 : isPublic(realpathSync(path), 0o004) ? 0o644 : 0o600;
      return { path, here: path, uid, gid, mode: copyMode, isMounted };
    });
}

/** Whether every user of this computer has the permission, and can reach the path. */
const isPublic = (path: string, permission: number): boolean =>
  (statSync(path).mode & permission) !== 0 && (path === '/' || isPublic(dirname(path), 0o001));

export function describeCopies({ env }: Pick<RestoreRequest, 'env'>, files: readonly BackedUpFile[]): Row[] {
  if (files.length === 0) return [];
  const copies = ok('will be copied to the machine, if missing', files.map(({ path }) => path).join(', '));
  if (Object.keys(env).length === 0) return [copies];
  const variables = note(
    '`env:` in the drill file',
    'its values are not copied to the machine',
    'Before you run `docker compose` there, set the variables that .env lacks.',
  );
  return [copies, variables];
}

/** Leaves out those in a folder that the backup fills. */
export const filesToPutBack = ({ stacks }: RestoreRequest, places: readonly Place[]): BackedUpFile[] =>
  stacks
    .flatMap(({ backedUp }) => backedUp?.files ?? [])
    .filter(
      ({ path }) => !places.some(({ entries, source }) => entries.length > 0 && isWithin(path, source)),
    );

export function judgeProjectFiles(
  request: RestoreRequest,
  places: readonly Place[],
  machine: Machine,
): Row[] {
  const files = filesToPutBack(request, places);
  // A file that differs on such a machine stops the restore when it is put back.
  if (files.length === 0 || machine.hasOwnCli) return [];
  if (isRemote(machine))
    return [
      stop(
        machine.name,
        'is a remote machine, but swarm-drill can restore the compose files from the backup only to the machine that it runs on',
        'Copy the drill file to the remote machine, and run the restore there.',
      ),
    ];
  const others = files.filter(isOtherHere).map(({ path }) => path);
  if (others.length === 0) return [ok('from the backup', files.map(({ path }) => path).join(', '))];
  return others.map((path) =>
    stop(
      path,
      'already exists, and differs from the file in the backup',
      `Rename the existing file: ${commandLine(['mv', path, `${path}.before`])}`,
    ),
  );
}

/** One that this user can't read is compared when it is put back. */
function isOtherHere({ path, here }: BackedUpFile): boolean {
  try {
    return !lstatSync(path).isFile() || !readFileSync(path).equals(readFileSync(here));
  } catch {
    return false;
  }
}
