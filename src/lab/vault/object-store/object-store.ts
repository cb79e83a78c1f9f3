// The vault's object store speaks S3. It runs on a second host, on the network and the disk of the first.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { uploadFiles } from '../../tool-container.ts';
import { ignoreNotFound } from '../../engine/errors.ts';
import { connect } from '../../engine/connect.ts';
import { execInContainer } from '../../engine/process.ts';
import { seconds } from '../../../support/clock.ts';
import { waitUntil } from '../../../support/poll.ts';
import type { Scope } from '../../../support/scope.ts';
import type { Site } from '../../swarm/site.ts';
import type { AccessMode } from '../backend.ts';
import { containerParts, type VaultHost } from '../host/host.ts';
import type { KeyRing } from '../keys.ts';
import { swiftCommand, swiftImage } from './swift.ts';

const script = (name: string): string => readFileSync(join(import.meta.dirname, name), 'utf8');

const PORT = 9000;
const BUCKET = 'vault';
/** On the vault's disk. */
const HOME = '/vault/s3';

/** The store, to which an appending key can add objects, but not overwrite any. */
export type ObjectStore = Awaited<ReturnType<typeof openObjectStore>>;

/** Starts the store and forwards its port from the site. Closing `scope` removes it. @throws DrillError `no-image` */
export async function openObjectStore(site: Site, scope: Scope, host: VaultHost, keys: KeyRing) {
  const engine = connect(site.lab.host);
  const image = await swiftImage(site);
  const name = `${site.network}-store`;
  scope.defer('remove the object store', () => ignoreNotFound(engine.containers.remove(name)));
  const container = await engine.containers.create({
    name,
    Image: image.reference,
    Hostname: 'store',
    Entrypoint: swiftCommand(script('object-store.sh')),
    Labels: site.labelsOf('store'),
    HostConfig: { Binds: [`${host.name}:/vault`], NetworkMode: host.name, Init: true },
    NetworkingConfig: { EndpointsConfig: { [host.name]: { Aliases: ['store'] } } },
  });
  const access = { 'etc/swift/object_store_access.py': script('object-store-access.py') };
  await uploadFiles(engine, container, access, 0o644);
  const modes: readonly AccessMode[] = ['append', 'read'];
  const users = modes.map((mode) => [`run/keys/${mode}`, keys.secret(`s3-${mode}`)]);
  await uploadFiles(engine, container, Object.fromEntries(users), 0o600);
  await engine.containers.start(container);
  /** Runs a program as root on the store's host: its operator's console. */
  const exec = (argv: readonly string[], input?: string): Promise<string> =>
    execInContainer(engine, container, argv, input === undefined ? {} : { input });
  const make = script('object-store-make.py');
  await waitUntil('the object store', async () => ({ done: await exec(['python3', '-'], make) }), {
    limit: seconds(60),
  });
  await host.forwardPort(PORT, 'store');
  return {
    image,
    exec,
    parts: () => containerParts(engine, container),
    async account(mode: AccessMode) {
      const credentials = [
        '[default]',
        `aws_access_key_id = vault:${mode}`,
        `aws_secret_access_key = ${keys.secret(`s3-${mode}`)}`,
      ];
      return {
        address: host.address,
        port: PORT,
        user: mode,
        path: BUCKET,
        files: { 'run/vault/credentials': `${credentials.join('\n')}\n` },
      };
    },
    async seal() {},
    diskUsage: async () => Number((await exec(['du', '-s', '-B1', HOME])).split('\t')[0]),
    // The names are those that Swift gives objects on its disk.
    checksums: () =>
      exec([
        'sh',
        '-euc',
        'cd "$0" && find disk -name "*.data" -print0 | sort -z | xargs -0r sha256sum',
        HOME,
      ]),
  };
}
