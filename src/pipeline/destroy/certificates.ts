// Expires certificates, as on a machine that was off for months or in an old backup, by signing them again with past dates. That takes an
// authority with a known key: Docker never reveals its own.
import { randomBytes } from 'node:crypto';
import type { Reversible } from '../../model/disaster.ts';
import { seconds, type Seconds } from '../../support/clock.ts';
import { waitUntil } from '../../support/poll.ts';
import { step } from '../../support/trace.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import { causeFailure, type Sighting } from './cause.ts';
import { findTargets, namesOf, type Targets } from './targets.ts';

/** ECDSA on P-256, valid for 20 years, like Docker's. It starts in the past, so that it covers the dates of expired certificates. */
const CREATE = [
  ...['openssl', 'req', '-x509', '-noenc', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256'],
  ...['-subj', '/CN=swarm-ca', '-not_before', '20200101000000Z', '-not_after', '20400101000000Z'],
  ...['-addext', 'keyUsage=critical,keyCertSign,cRLSign', '-keyout', '-', '-out', '-'],
];

/** As PEM text. */
export interface CertificateAuthority {
  readonly certificate: string;
  readonly key: string;
}

const ROTATION_LIMIT = seconds(60);

/**
 * Creates a root certificate and rotates the swarm to it, like `docker swarm ca --rotate --ca-cert … --ca-key …`, so that expired
 * certificates can be signed with it later. Call this before the backup, with all nodes running.
 * @throws DrillError `wait-timeout` if a node does not get a new certificate
 */
export async function takeOverAuthority(swarm: Swarm): Promise<CertificateAuthority> {
  return step('rotate the certificate authority to a known one', async () => {
    const { engine, volume } = await swarm.manager();
    const output = await swarm.site.execInVolumeHelper(volume, CREATE);
    const [key = '', certificate = ''] = output.split(/(?<=-----END PRIVATE KEY-----\n)/);
    const { Version, Spec } = await engine.swarm.inspect();
    const CAConfig = { ...Spec.CAConfig, SigningCACert: certificate, SigningCAKey: key };
    await engine.swarm.update(Version, { ...Spec, CAConfig });
    await waitUntil('the certificates of the new authority', () => findOldCertificate(swarm, certificate), {
      limit: ROTATION_LIMIT,
    });
    return { certificate, key };
  });
}

async function findOldCertificate(swarm: Swarm, certificate: string) {
  const { RootRotationInProgress, TLSInfo } = await (await swarm.manager()).engine.swarm.inspect();
  if (RootRotationInProgress === true || TLSInfo.TrustRoot.trim() !== certificate.trim())
    return { notYet: 'the swarm still trusts the old authority' };
  for (const node of swarm.nodes) {
    const root = await node.exec(['cat', '/var/lib/docker/swarm/certificates/swarm-root-ca.crt']);
    if (root.trim() !== certificate.trim()) return { notYet: `${node.name} still trusts the old authority` };
  }
  return { done: true };
}

/**
 * Signs the certificate again from `$2` to `$3`, and keeps the old one as `$4`. Subject, public key and extensions stay. The input is the root
 * certificate with its key.
 */
const EXPIRE = `set -eu
authority=$(mktemp)
cat >"$authority"
[ -e "$4" ] || cp -p "$1/swarm-node.crt" "$4"
expired=$(openssl x509 -in "$1/swarm-node.crt" -CA "$authority" -CAkey "$authority" -not_before "$2" -not_after "$3")
echo "$expired" >"$1/swarm-node.crt"
rm "$authority"`;
const DAY = 24 * 60 * 60;
/** As long as Docker's certificates are valid. */
const VALIDITY = 90 * DAY;

/** Options of `expireCertificates`. */
export interface ExpireOptions {
  /** From `takeOverAuthority`, called while the swarm was healthy. */
  readonly authority: CertificateAuthority;
  /** How long ago they expired. Default one day. */
  readonly ago?: Seconds;
}

/**
 * Expires the certificates on the disks of nodes. A running engine keeps its own in memory, so this shows when the engine restarts, or when
 * a copy made now is restored. `undo` restores the valid ones.
 */
export async function expireCertificates(
  swarm: Swarm,
  targets: Targets,
  { authority, ago = seconds(DAY) }: ExpireOptions,
): Promise<Reversible<Swarm>> {
  const nodes = findTargets(swarm, targets, 'expireCertificates');
  const end = Date.now() - ago * 1000;
  const ends = [end - VALIDITY * 1000, end].map(toGeneralizedTime);
  // In the helper container, which is removed with the drill.
  const prefix = `/tmp/certificate-${randomBytes(4).toString('hex')}`;
  const keptOf = ({ name }: Node): string => `${prefix}-${name}`;
  return causeFailure({
    name: `expire the certificates of ${namesOf(nodes)}`,
    survivors: swarm,
    witnesses: nodes.map((node) => ({
      what: `certificate of ${node.name}`,
      id: node.name,
      look: () => lookAtCertificate(swarm, node),
    })),
    async cause() {
      const signer = `${authority.certificate}${authority.key}`;
      for (const node of nodes) await onDisk(swarm, node, EXPIRE, [...ends, keptOf(node)], signer);
    },
    async reverse() {
      for (const node of nodes) await onDisk(swarm, node, 'cat "$2" >"$1/swarm-node.crt"', [keptOf(node)]);
    },
  });
}

/** Runs a shell script with the node's certificate directory as `$1`, whether the node runs or not. */
function onDisk(
  swarm: Swarm,
  node: Node,
  script: string,
  argv: readonly string[] = [],
  input = '',
): Promise<string> {
  const { path } = swarm.site.volumeHelper(node.volume);
  const program = ['sh', '-c', script, 'certificates', `${path}/swarm/certificates`, ...argv];
  return swarm.site.execInVolumeHelper(node.volume, program, { input });
}

const LOOK = 'openssl x509 -in "$1/swarm-node.crt" -noout -enddate -dateopt iso_8601';

async function lookAtCertificate(swarm: Swarm, node: Node): Promise<Sighting> {
  const output = await onDisk(swarm, node, LOOK);
  const end = output.trim().replace('notAfter=', '');
  return {
    state: Date.parse(end.replace(' ', 'T')) < Date.now() ? 'expired' : 'valid',
    detail: `until ${end}`,
  };
}

/** `20260131235959Z`. */
const toGeneralizedTime = (time: number): string =>
  `${new Date(time).toISOString().slice(0, 19).replaceAll(/[-:T]/g, '')}Z`;
