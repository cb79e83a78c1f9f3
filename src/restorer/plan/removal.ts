// The command with which the owner removes data that a restore can't set aside.
import { posix } from 'node:path';
import type { VolumeSpec } from '../../lab/engine/api.ts';
import { withoutAnySecret } from '../../support/redaction/names.ts';
import { literalPattern } from '../machine/look.ts';
import { dockerOn, type Machine } from '../machine/machine.ts';

interface Removable {
  readonly source: string;
  readonly isFile: boolean;
  readonly keep: readonly string[];
  readonly volume?: VolumeSpec | undefined;
}

interface Where {
  readonly machine: Machine;
  /** An image with `find`. */
  readonly image: string;
}

export const adviseRemoval = (where: Where, targets: readonly Removable[]): string =>
  `To give the data up, stop what uses it, and copy what you need. This command deletes it: ${targets.map((one) => removalOf(where, one)).join(' && ')}`;

function removalOf({ machine, image }: Where, { source, isFile, keep, volume }: Removable): string {
  const run = (mount: string, ...argv: string[]): string =>
    dockerOn(machine, 'run', '--rm', '--mount', mount, image, ...argv);
  if (isFile) return run(mountOf(posix.dirname(source)), 'rm', `/data/${posix.basename(source)}`);
  const spared = keep.map(literalPattern).flatMap((path) => [...withParents(path), `${path}/*`]);
  const tests = spared.flatMap((path) => ['!', '-path', `/data/${path}`]);
  return run(mountOf(source, volume), 'find', '/data', '-xdev', '-mindepth', '1', ...tests, '-delete');
}

const withParents = (path: string): string[] =>
  path === '.' ? [] : [path, ...withParents(posix.dirname(path))];

function mountOf(source: string, volume?: VolumeSpec): string {
  // The engine may not know a share yet. By its name alone, it would create a local volume.
  const options = Object.entries((volume?.Driver === 'local' && volume.DriverOpts) || {}).map(
    ([name, value]) =>
      `volume-opt=${name}=${withoutAnySecret(value.replaceAll(/(?<=(?:pass\w*|secret)=)[^,]+/g, 'PASSWORD'))}`,
  );
  const fields = source.startsWith('/')
    ? ['type=bind', `src=${source}`]
    : options.length > 0
      ? options
      : [`src=${source}`];
  return [...fields, 'dst=/data']
    .map((one) => (/[",]/.test(one) ? `"${one.replaceAll('"', '""')}"` : one))
    .join(',');
}
