// The vault's host: a separate machine behind ssh, on a separate network. The gateway connects it with the site: it encrypts what this
// program sends, and forwards the connections of backup programs. Without the gateway, the swarm does not reach the vault.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { imageReference } from '../../image/images.ts';
import { uploadFiles } from '../../tool-container.ts';
import type { Engine } from '../../engine/engine.ts';
import { ignoreNotFound } from '../../engine/errors.ts';
import { connect } from '../../engine/connect.ts';
import { execInContainer } from '../../engine/process.ts';
import type { ContainerProcess } from '../../engine/start-process.ts';
import { seconds } from '../../../support/clock.ts';
import { waitUntil } from '../../../support/poll.ts';
import type { Scope } from '../../../support/scope.ts';
import type { Site } from '../../swarm/site.ts';

const script = (name: string): string => readFileSync(join(import.meta.dirname, name), 'utf8');

const AUTHORIZE = `umask 077; place=$(mktemp -d); trap 'rm -rf "$place"' EXIT
  ssh-keygen -q -t ed25519 -N '' -C "$0" -f "$place/key"
  printf 'restrict,command="%s" %s\\n' "$1" "$(cat "$place/key.pub")" >>"/etc/ssh/keys/$0"
  chmod 644 "/etc/ssh/keys/$0"; cat "$place/key"`;

export interface VaultHostOptions {
  /** Size of the vault's disk in bytes. Default: that of the engine's disk. */
  readonly capacity?: number;
}

export type VaultHost = Awaited<ReturnType<typeof openVaultHost>>;

/** Starts host and gateway. Closing `scope` removes both. */
export async function openVaultHost(site: Site, scope: Scope, { capacity }: VaultHostOptions) {
  const engine = connect(site.lab.host);
  const host = `${site.network}-vault`;
  const gateway = `${site.network}-gateway`;
  const image = imageReference(site.lab, 'tools');
  const Labels = site.labels;
  scope.defer('remove the vault', async () => {
    await Promise.all([gateway, host].map((name) => ignoreNotFound(engine.containers.remove(name))));
    await Promise.all([
      ignoreNotFound(engine.networks.remove(host)),
      ignoreNotFound(engine.volumes.remove(host, { force: true })),
    ]);
  });
  await Promise.all([
    engine.networks.create({ Name: host, Driver: 'bridge', Internal: true, Labels }),
    engine.volumes.create({ Name: host, Labels, ...limitedTo(capacity) }),
  ]);
  const vault = await engine.containers.create({
    name: host,
    Image: image,
    Hostname: 'vault',
    Entrypoint: ['sh', '-c', script('host.sh')],
    Labels: site.labelsOf('vault'),
    HostConfig: { Binds: [`${host}:/vault`], NetworkMode: host, Init: true },
    NetworkingConfig: { EndpointsConfig: { [host]: { Aliases: ['vault'] } } },
  });
  const commands = ['vault-command', 'borg-command', 'rsync-command'].map((name) => [
    `usr/local/bin/${name}`,
    script(`${name}.sh`),
  ]);
  await uploadFiles(engine, vault, Object.fromEntries(commands), 0o755);
  const relay = await engine.containers.create({
    name: gateway,
    Image: image,
    Hostname: 'gateway',
    Entrypoint: forward(22, 'vault'),
    Labels: site.labelsOf('gateway'),
    HostConfig: { NetworkMode: site.network, Init: true, Tmpfs: { '/run/keys': 'rw,mode=0700' } },
    NetworkingConfig: {
      EndpointsConfig: { [site.network]: { IPAMConfig: { IPv4Address: site.gatewayAddress } } },
    },
  });
  await engine.networks.connect(host, relay);
  await Promise.all([vault, relay].map((id) => engine.containers.start(id)));
  const key = await waitUntil(
    'the ssh server of the vault',
    async () => {
      const text = await execInContainer(engine, host, [
        'sh',
        '-c',
        'test -s /run/sshd.pid && cut -d " " -f 1,2 /run/host_key.pub || true',
      ]);
      return text ? { done: text.trim() } : { notYet: 'not listening' };
    },
    { limit: seconds(20) },
  );
  /** Runs a program as root on the vault's host: its operator's console, which no backup program has access to. */
  const exec = (argv: readonly string[], input?: string): Promise<string> =>
    execInContainer(engine, host, argv, input === undefined ? {} : { input });
  /** Starts a program in the gateway. */
  const runInGateway = (argv: readonly string[]): Promise<ContainerProcess> =>
    engine.containers.startProcess(gateway, argv);
  return {
    /** Docker's name of the vault's network, and of the volume that is the vault's disk. */
    name: host,
    /** The gateway's address on the site's network, at which nodes reach the vault. */
    address: site.gatewayAddress,
    /** The line of `known_hosts` for the name `vault`. */
    hostKey: `vault ${key}`,
    exec,
    runInGateway,
    /** Forwards connections to the gateway's port to another host of the vault's network. */
    async forwardPort(port: number, to: string): Promise<void> {
      const forwarder = await runInGateway(forward(port, to));
      // It ends with the gateway.
      forwarder.io.on('error', () => undefined).resume();
    },
    /** Writes a file into the gateway's memory, readable by root only. Programs that read it at that moment get the old or the new text. */
    async writeFile(path: string, text: string): Promise<void> {
      const write = 'umask 077; cat >"$0.$$"; mv "$0.$$" "$0"';
      await execInContainer(engine, gateway, ['sh', '-euc', write, path], { input: text });
    },
    /** Creates a key pair that permits `user` only the forced command. @returns the private key */
    authorizeKey: (user: string, command: string): Promise<string> =>
      exec(['sh', '-euc', AUTHORIZE, user, command]),
    /** Disconnects the gateway from the vault, as a failed uplink would. */
    disconnect: () => engine.networks.disconnect(host, gateway),
    reconnect: () => engine.networks.connect(host, gateway),
    /** Returns the ids of what the host consists of, to prove that none of it is the swarm's. */
    parts: () => containerParts(engine, host),
    gatewayParts: () => containerParts(engine, gateway),
  };
}

/** With the usual buffer of 8 KiB, it would take more of a processor than what encrypts the connection. */
const forward = (port: number, to: string): string[] => [
  ...['socat', '-b', String(256 * 1024)],
  ...[`TCP-LISTEN:${port},fork,reuseaddr`, `TCP:${to}:${port}`],
];

export type ContainerParts = Awaited<ReturnType<typeof containerParts>>;

export async function containerParts(engine: Engine, container: string) {
  const { Id, State, Mounts, NetworkSettings } = await engine.containers.inspect(container);
  return {
    container: Id,
    startedAt: State.StartedAt,
    volumes: Mounts.map((mount) => mount.Name ?? mount.Source),
    networks: Object.values(NetworkSettings.Networks).map(({ NetworkID }) => NetworkID),
  };
}

const limitedTo = (bytes: number | undefined) =>
  bytes ? { Driver: 'local', DriverOpts: { type: 'tmpfs', device: 'tmpfs', o: `size=${bytes}` } } : {};
