// How ssh connects to the vault: batch mode, one known host key, one identity, and time limits: a dead vault is a failure within half a minute.
import { timeoutScale } from '../../support/timeout-scale.ts';

/** The ssh command line of every backup program. */
export const SSH = ['ssh', '-F', '/run/vault/config'] as const;

interface SshHost {
  /** The name that ssh is called with. */
  readonly alias: string;
  readonly address: string;
  readonly user: string;
  /** Path of the private key. */
  readonly identity: string;
  readonly knownHosts: string;
  /** Socket of a connection that others use too, where there is one: connecting takes a fifth of a second of processor time. */
  readonly shared?: string;
}

/** Returns the section of an ssh configuration for one alias of the vault. */
export const sshConfig = ({ alias, address, user, identity, knownHosts, shared = 'none' }: SshHost): string =>
  `Host ${alias}
  HostName ${address}
  User ${user}
  HostKeyAlias vault
  IdentityFile ${identity}
  IdentitiesOnly yes
  UserKnownHostsFile ${knownHosts}
  StrictHostKeyChecking yes
  BatchMode yes
  LogLevel INFO
  ConnectTimeout ${Math.ceil(30 * timeoutScale())}
  ServerAliveInterval 5
  ServerAliveCountMax ${Math.ceil(6 * timeoutScale())}
  ControlPath ${shared}
  Ciphers ^aes128-gcm@openssh.com
`;
