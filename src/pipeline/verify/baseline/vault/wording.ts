// The words of the checks of the vault.
import { defineFindings } from '../../../../model/finding.ts';

export const found = defineFindings({
  'vault-encryption-not-declared': () =>
    "only the drill's own job used the vault, and it does not declare whether it encrypts",
  'vault-file-not-encrypted': ({ path, canary }: { path: string; canary: string }) =>
    `${path}: contains "${canary}" in plain text`,
  'vault-accepts-wrong-key': () => 'an artifact: can be decrypted with a new, unrelated key',

  'vault-shares-container': ({ subject }: { subject: string }) => `${subject}: its container is the vault's`,
  'vault-shares-volume': ({ subject, volume }: { subject: string; volume: string }) =>
    `${subject}: shares the volume ${volume} with the vault`,
  'vault-shares-network': ({ subject, network }: { subject: string; network: string }) =>
    `${subject}: shares the network ${network} with the vault`,
  'vault-restarted': () => 'vault: created or started again since the backup',
  'vault-gateway-has-volume': ({ volume }: { volume: string }) => `gateway: has the volume ${volume}`,
});

export const NAME_OF_ISOLATION = 'vault isolated from the swarm';

export const DOES_NOT_PROVE = {
  encryption: 'that the cipher is strong: age and the repositories’ own programs answer for that',
  isolation: 'that your own backups are stored away from your production machines',
} as const;

export const DECLARED_UNENCRYPTED = 'files of methods that declare no encryption';

interface Search {
  readonly files: number;
  readonly bytes: number;
  readonly canaries: number;
  /** Files in plain text whose method declares that. */
  readonly declaredPlain: number;
}

export const describeSearch = ({ files, bytes, canaries, declaredPlain }: Search): string =>
  `${files} files of ${bytes} bytes searched for ${canaries} seeded strings, a wrong key tried` +
  (declaredPlain > 0 ? `; in plain text, as the method declares: ${declaredPlain} files` : '');

interface Isolation {
  readonly compared: number;
  readonly startedAt: string | undefined;
  readonly gatewayHasVolume: boolean;
}

export const describeIsolation = ({ compared, startedAt, gatewayHasVolume }: Isolation): string =>
  `${compared} containers, volumes and networks were checked: the swarm and the vault must not share any; the vault was started at ${startedAt}` +
  (gatewayHasVolume ? '; the container that connects the swarm to the vault has a volume' : '');
