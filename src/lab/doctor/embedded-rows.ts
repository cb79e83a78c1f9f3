// What `doctor` finds of a machine without Docker, where the embedded lab would run.
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory } from '../../support/cache-directory.mjs';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { runProgram } from '../../support/program/command.ts';
import { cachePlace } from '../../support/space/places.ts';
import { NAMESPACES, tryNamespaces } from '../capsule.ts';
import { embeddedObstacle } from '../embedded.ts';
import { diskRows, type DoctorRow, impossible, ok } from './row.ts';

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
    ...diskRows(cachePlace(), NEEDED_BYTES),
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

async function checkCache(): Promise<DoctorRow> {
  const names = await readdir(join(cacheDirectory(), 'images')).catch(() => []);
  const images = names.filter((name) => name.endsWith('.tar')).join(', ');
  return ok('cached images', images || 'none yet: the first run builds the images, which takes minutes');
}
