// The command with which a person makes a manager the only one of its swarm.
import type { SwarmInit } from '../engine/api.ts';
import { commandLine } from '../../support/program/shell.ts';

/** Settings that a forced initialisation resets if the request leaves them out (docs/reference/swarm-facts.md). */
interface ResetSettings {
  readonly CAConfig?: { readonly ForceRotate?: number };
  readonly EncryptionConfig?: { readonly AutoLockManagers?: boolean };
}

const BUILT_IN_POOL = '10.0.0.0/8';

/** Returns a forced initialisation as a command, with every option that keeps a setting of the swarm. */
export function forceCommand({ ListenAddr, AdvertiseAddr, Spec = {}, ...request }: SwarmInit): string {
  const { DefaultAddrPool = [], SubnetSize = 24 } = request;
  const { CAConfig: { ForceRotate = 0 } = {}, EncryptionConfig } = Spec as ResetSettings;
  const hasOwnPool =
    DefaultAddrPool.length > 0 && (String(DefaultAddrPool) !== BUILT_IN_POOL || SubnetSize !== 24);
  // The CLI can't pass this on, and would start another rotation of the root certificate.
  if (ForceRotate > 0) {
    const body = {
      ListenAddr,
      AdvertiseAddr,
      ForceNewCluster: true,
      ...(hasOwnPool && { DefaultAddrPool, SubnetSize }),
      Spec: { CAConfig: { ForceRotate }, EncryptionConfig },
    };
    return commandLine([
      ...['curl', '--fail', '--unix-socket', '/var/run/docker.sock'],
      ...['--header', 'Content-Type: application/json', '--data', JSON.stringify(body)],
      'http://docker/swarm/init',
    ]);
  }
  return commandLine([
    ...['docker', 'swarm', 'init', '--force-new-cluster', '--advertise-addr', AdvertiseAddr],
    ...(hasOwnPool ? DefaultAddrPool.flatMap((pool) => ['--default-addr-pool', pool]) : []),
    ...(hasOwnPool ? ['--default-addr-pool-mask-length', String(SubnetSize)] : []),
    ...(EncryptionConfig?.AutoLockManagers ? ['--autolock'] : []),
  ]);
}
