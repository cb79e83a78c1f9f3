// Lets the certificate of a node expire, with a root certificate of our own: nothing waits for 90 days.
import type { Node } from '../../src/lab/swarm/node/node.ts';

const NODE_CERTIFICATE = '/var/lib/docker/swarm/certificates/swarm-node.crt';

const CREATE_ROOT =
  'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650 -subj /CN=swarm-ca -keyout /root/ca.key -out /root/ca.pem';
/** Signs a certificate again, valid until now: as if it had not been renewed for 90 days. */
const EXPIRE = `set -eu
cat >/root/node.crt
openssl x509 -in /root/node.crt -CA /root/ca.pem -CAkey /root/ca.key -set_serial 1 -days 0 2>/dev/null
cat /root/ca.pem`;

/** Gives the swarm of `node` a root certificate of which `signer` has the key. OpenSSL of old nodes signs only requests. */
export async function useOwnRoot(node: Node, signer: Node): Promise<void> {
  await signer.exec(['sh', '-c', CREATE_ROOT]);
  if (signer !== node)
    for (const file of ['/root/ca.pem', '/root/ca.key'])
      await node.exec(['sh', '-c', `cat >${file}`], { input: await signer.exec(['cat', file]) });
  const root = ['--ca-cert', '/root/ca.pem', '--ca-key', '/root/ca.key'];
  await node.exec(['docker', 'swarm', 'ca', '--rotate', '--quiet', ...root]);
}

/** Returns the node's certificate, expired. */
export const expiredCertificateOf = async (node: Node, signer: Node): Promise<string> =>
  signer.exec(['sh', '-c', EXPIRE], { input: await node.exec(['cat', NODE_CERTIFICATE]) });
