// Copies fixture files into a volume or bind mount of the running stacks.
import { statSync } from 'node:fs';
import { basename, posix } from 'node:path';
import { outputOrThrow } from '../../lab/containers/sidecar.ts';
import { runAsRoot } from '../../lab/containers/volume.ts';
import { usage } from '../../support/errors.ts';
import { type HostFile, listFiles, tarOfFiles } from '../deploy/host-files.ts';
import type { Session, Stacks } from '../deploy/session.ts';
import { locateNamed } from '../verify/baseline/stack/locate-mount.ts';
import { findPath, sourceOf } from '../../project/mounts/lookup.ts';
import { isWithin } from '../../project/mounts/project.ts';

/** Unpacks as the owner of the nearest existing directory, as if the application had written the files. */
const UNPACK = `parent=$1
until [ -d "$parent" ]; do parent=\${parent%/*}; done
exec chroot --userspec="$(stat -Lc %u:%g "$parent")" / sh -ec 'mkdir -p "$0"; tar -xp --no-same-owner -C "$0"' "$1"`;

/** @param where in the drill file @throws DrillError `usage` if no stack mounts `into` */
export function planFiles(
  source: string,
  into: string,
  where: string,
  { stacks }: Stacks,
): (session: Session) => Promise<unknown> {
  const { mount, directory } = splitDestination(findPath(into, stacks), stacks);
  sourceOf(mount, stacks, where);
  const destination = posix.join('/volume', directory);
  if (!isWithin(destination, '/volume'))
    throw usage(
      `${where}: the path ${into} leads outside the volume or bind mount "${mount}"`,
      `Under \`seed\` in the drill file, find \`into: ${into}\`, and change the path to a directory inside a volume or bind mount.`,
    );
  return async (session) => {
    const volume = await locateNamed(session, mount);
    const input = tarOfFiles(await listFixtures(source));
    const result = await runAsRoot(volume, '/volume', ['sh', '-ec', UNPACK, 'sh', destination], { input });
    return outputOrThrow('tar', volume.node, 'not-unpacked', result);
  };
}

/** @param path `uploads/avatars`, a host path, or `web:/uploads` for an anonymous volume */
function splitDestination(path: string, stacks: Stacks['stacks']): { mount: string; directory: string } {
  if (!path.startsWith('/')) {
    const [mount = path, ...rest] = path.includes(':') ? [path] : path.split('/');
    return { mount, directory: rest.join('/') };
  }
  const [mount = path] = stacks
    .flatMap(({ services }) => services.flatMap(({ mounts }) => mounts))
    .flatMap(({ kind, source }) => (kind === 'bind' && isWithin(path, source) ? source : []))
    .sort((a, b) => b.length - a.length);
  return { mount, directory: posix.relative(mount, path) };
}

const listFixtures = async (real: string): Promise<HostFile[]> =>
  statSync(real).isDirectory()
    ? listFiles({ path: '/', real, type: 'directory', isInside: true, clone: undefined, except: [] })
    : [{ path: basename(real), from: real }];
