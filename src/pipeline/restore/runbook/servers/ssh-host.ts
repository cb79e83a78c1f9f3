// A host behind ssh that has the backup: for scp, rsync, sftp, restic and borg.
import { execInContainer } from '../../../../lab/engine/process.ts';
import { imageReference } from '../../../../lab/image/images.ts';
import { seconds } from '../../../../support/clock.ts';
import { waitUntil } from '../../../../support/poll.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { homeOf, type SshAddress } from '../../../../project/drill-file/address.ts';
import { type OpenServer, putOnServer, readScript } from './server.ts';

/** @param name of its container @param addresses all on one host */
export async function openSshHost(
  { site, nodes }: Swarm,
  name: string,
  addresses: readonly SshAddress[],
): Promise<OpenServer<SshAddress>> {
  const accounts = new Set(addresses.map(({ user }) => `${user}:${homeOf(user)}`));
  const allowed = nodes.map(({ address }) => address).join(' ');
  const server = await site.createServer(name, {
    Image: imageReference(site.lab, 'tools'),
    Entrypoint: ['sh', '-c', readScript('ssh-host.sh'), 'ssh-host', allowed, ...accounts],
  });
  const { engine, container } = server;
  await engine.containers.start(container);
  const showKey = ['sh', '-c', 'test -s /run/sshd.pid && cut -d " " -f 1,2 /run/host_key.pub'];
  const key = await waitUntil(
    'the ssh server with the backup',
    async () => ({ done: await execInContainer(engine, container, showKey) }),
    { limit: seconds(30) },
  );
  return {
    routes: addresses.map(({ host, port }) => ({ host, port, to: `${server.address}:22` })),
    // Whatever the configuration of ssh calls the host.
    trust: { hostKeys: `* ${key.trim()}\n` },
    server,
    directoryOf: ({ path }) => ({ server, path }),
    put: ({ path }, files) => putOnServer(server, path, files),
  };
}
