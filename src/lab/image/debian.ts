// Builds images from Debian packages, as tars that an engine can import.
import { mkdtemp, rm, writeFile, mkdir } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { runProgram } from '../../support/program/command.ts';
import { DrillError } from '../../support/errors.ts';
import { DEBIAN_SUITE, debianBase, DPKG_SETTINGS, installMmdebstrap, mmdebstrap, type Run } from './base.mjs';
import { cached, keyOf } from './cache.mjs';
import type { ImageRecipe } from '../lab.ts';
import { progress } from '../progress.mjs';
import { cachePlace } from '../../support/space/places.ts';
import { SpaceGuard } from '../../support/space/space-guard.ts';
import { withCleanup } from '../stopping.ts';

export const suiteOf = ({ debian }: Pick<ImageRecipe, 'debian'>): string => debian.suite ?? DEBIAN_SUITE;

export const recipeKey = (recipe: ImageRecipe): string => keyOf(DEBIAN_SUITE, DPKG_SETTINGS, recipe.debian);

/** Builds the image if it is not in the cache. Needs root. @returns the path of the tar @throws DrillError `no-debian-tools`, `command-failed` */
export function debianImage(recipe: ImageRecipe): Promise<string> {
  const name = join('images', `${recipe.role}-${recipeKey(recipe)}.tar`);
  return cached(name, async (path) => {
    await requireSpace();
    await installBuilder();
    // Ctrl-C reaches mmdebstrap by itself. After another signal the build finishes, because a killed one leaves its mounts.
    await inTurn(() =>
      withCleanup(() => {
        progress(`building the ${recipe.role} image from Debian packages`);
        return build(recipe, path);
      }),
    );
  });
}

/** A build can't be stopped halfway, so it starts only with space for the largest image. @throws DrillError `disk-full` */
async function requireSpace(): Promise<void> {
  using space = new SpaceGuard(() => {});
  await space.watch([{ ...cachePlace(), hasNodes: true }]);
  await space.require({ bytes: LARGEST_IMAGE });
}

/** In bytes. */
const LARGEST_IMAGE = 700e6;

/** A build uses one processor and sometimes waits for the network, so one more than there are processors run at a time. */
let free = availableParallelism() + 1;
const waiting: (() => void)[] = [];

async function inTurn(work: () => Promise<void>): Promise<void> {
  if (free === 0) await new Promise<void>((begin) => waiting.push(begin));
  else free--;
  await work().finally(() => (waiting.shift() ?? (() => free++))());
}

const runBuilder: Run = (file, args, options) =>
  runProgram(file, args, {
    ...options,
    hint: 'swarm-drill could not build an image from Debian packages. Check that `apt-get update` works on this machine, and that it runs Debian 12 or Ubuntu 24.04, or newer: older releases lack the keys of the packages. Or use --engine to select a Docker engine that can pull images from a registry instead.',
  });

async function build({ debian }: ImageRecipe, path: string): Promise<void> {
  const suite = suiteOf({ debian });
  const base = await debianBase(suite, runBuilder);
  const overlay = await mkdtemp(join(tmpdir(), 'swarm-drill-image-'));
  try {
    for (const [name, text] of Object.entries(debian.files ?? {})) {
      const file = join(overlay, name);
      await mkdir(dirname(file), { recursive: true, mode: 0o755 });
      await writeFile(file, text, { mode: 0o755 });
    }
    const install = `DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends ${debian.packages.join(' ')}`;
    const hooks = [
      // Packages would enable their units in vain, each with a start of Perl.
      ...(debian.packages.includes('systemd') ? [] : ['ln -sf true "$1/usr/bin/deb-systemd-helper"']),
      ...(debian.without ?? []).map(countAsInstalled),
      ...(debian.before ?? []),
      // The package lists of the base may be outdated.
      `chroot "$1" sh -c '${install} || { apt-get update && ${install}; }'`,
      ...(debian.after ?? []),
      ...(debian.files ? [`cp -r --no-preserve=ownership ${overlay}/. "$1"/`] : []),
    ];
    const args = [
      '--variant=custom',
      '--skip=update',
      // Servers have the folders of their sockets there.
      '--skip=cleanup/run',
      `--setup-hook=tar --extract --numeric-owner --xattrs --file '${base}' --directory "$1"`,
      ...hooks.map((hook) => `--customize-hook=${hook}`),
    ];
    await mmdebstrap(suite, path, args, runBuilder);
  } finally {
    await rm(overlay, { recursive: true, force: true });
  }
}

const countAsInstalled = (name: string): string =>
  `printf '%s\\n' 'Package: ${name}' 'Status: install ok installed' "Architecture: $(chroot "$1" dpkg --print-architecture)" 'Multi-Arch: allowed' 'Version: 99:1' 'Maintainer: none' 'Description: left out' '' >>"$1/var/lib/dpkg/status"`;

/** @throws DrillError `no-debian-tools` */
async function installBuilder(): Promise<void> {
  try {
    await installMmdebstrap(runProgram);
  } catch (cause) {
    throw new DrillError(
      "mmdebstrap could not be installed, and the embedded lab (swarm-drill's own Docker engine) needs it to build its images",
      {
        code: 'no-debian-tools',
        hint: 'Install mmdebstrap (Debian, Ubuntu), or start a Docker engine and select it with --engine.',
        cause,
      },
    );
  }
}
