// What `doctor` finds of a machine without Docker, where the embedded lab would run.
import { existsSync } from 'node:fs';
import { readdir, statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { cacheDirectory } from '../../support/cache-directory.mjs';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { runProgram } from '../../support/program/command.ts';
import { NAMESPACES, tryNamespaces } from '../capsule.ts';
import { embeddedObstacle } from '../embedded.ts';
import { diskRow, type DoctorRow, impossible, ok } from './row.ts';

const NEEDED_BYTES = 4e9;

export async function checkEmbeddedLab(): Promise<DoctorRow[]> {
  const subject = 'embedded lab';
  const obstacle = embeddedObstacle();
  if (obstacle !== undefined)
    return [
      impossible(
        subject,
        `swarm-drill can't start its own Docker engine, because ${obstacle}`,
        'Run swarm-drill as root on Debian or Ubuntu. Or start Docker, and run the drills on that engine instead.',
      ),
    ];
  return [
    ok(subject, 'Linux, root'),
    await checkNamespaces(),
    await checkBuilder(),
    await checkDisk(),
    await checkCache(),
  ];
}

async function checkNamespaces(): Promise<DoctorRow> {
  const subject = 'namespaces';
  return tryNamespaces().then(
    () => ok(subject, NAMESPACES.join(', ')),
    (error: unknown) =>
      impossible(
        subject,
        reasonOf(error),
        error instanceof DrillError && error.code === 'command-missing'
          ? 'Install the package util-linux, which provides `unshare`.'
          : 'swarm-drill needs permission to create namespaces for its own Docker engine (the embedded lab). If swarm-drill runs in a container, start that container with --privileged. Otherwise, select another Docker engine with --engine.',
      ),
  );
}

async function checkBuilder(): Promise<DoctorRow> {
  const subject = 'mmdebstrap';
  const version = await runProgram('mmdebstrap', ['--version']).catch(() => undefined);
  if (version !== undefined) return ok(subject, version);
  const installable = await runProgram('apt-cache', ['show', 'mmdebstrap']).catch(() => '');
  if (installable) return ok(subject, 'not installed; the first run installs it with apt-get');
  return impossible(
    subject,
    'needed to build images, but not installed and not in the apt package lists',
    'Run apt-get update, then install mmdebstrap (Debian, Ubuntu).',
  );
}

async function checkDisk(): Promise<DoctorRow> {
  const cache = cacheDirectory();
  let existing = cache;
  while (!existsSync(existing)) existing = dirname(existing);
  const fix = 'Free disk space, or set SWARM_DRILL_CACHE to a directory on another disk.';
  return diskRow(await statfs(existing), cache, NEEDED_BYTES, fix);
}

async function checkCache(): Promise<DoctorRow> {
  const names = await readdir(join(cacheDirectory(), 'images')).catch(() => []);
  const images = names.filter((name) => name.endsWith('.tar')).join(', ');
  return ok('cached images', images || 'none yet: the first run builds the images, which takes minutes');
}
