// Leads the nodes, and what a runbook starts on them, to the servers of the lab when they call a store of production.
import { isIP } from 'node:net';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { copyFiles } from '../../../deploy/host-files.ts';
import type { OpenServer, Route } from './server.ts';
import { NO_SERVERS, type Reach, withFilesFor } from '../../../deploy/reach.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';

/** In a container. */
const CERTIFICATE = '/etc/swarm-drill.crt';
const ON_NODE = '/var/lib/swarm-drill-trust';
/** Set aside for tests of networks (RFC 2544), so that no stack has it. */
const STAND_IN = '198.18.0';

/** Reads lines of an address, a port, and where they lead. node-start.sh has the reason for the older iptables. */
const REDIRECT = `
iptables -nL >/dev/null 2>&1 || PATH=/usr/local/sbin/.iptables-legacy:$PATH
while read -r address port to; do
  ip route replace "$address/32" via "\${to%:*}"
  for chain in OUTPUT PREROUTING; do
    iptables -w -t nat -I $chain -d "$address" -p tcp --dport "$port" -j DNAT --to-destination "$to"
  done
done
chmod -R a+rX ${ON_NODE}`;

export async function reachServers(
  { nodes }: Swarm,
  servers: readonly Pick<OpenServer<never>, 'routes' | 'trust'>[],
): Promise<Reach> {
  if (servers.length === 0) return NO_SERVERS;
  const { hosts, rules } = planRoutes(servers.flatMap(({ routes }) => routes));
  const hostKeys = servers.map(({ trust }) => trust.hostKeys ?? '').join('');
  const certificate = servers.map(({ trust }) => trust.certificate ?? '').join('');
  const [keysFile, certificateFile] = [`${ON_NODE}/known_hosts`, `${ON_NODE}/ca.crt`];
  const texts = { [keysFile]: hostKeys, [certificateFile]: certificate };
  for (const node of nodes) {
    await copyFiles(node, [], texts);
    await node.exec(['sh', '-ec', REDIRECT], { input: `${rules.join('\n')}\n` });
  }
  return {
    hosts,
    certificate,
    texts,
    files: {
      ...(hostKeys && { '/etc/ssh/ssh_known_hosts': keysFile }),
      ...(certificate && { [CERTIFICATE]: certificateFile }),
    },
    // Not AWS_CA_BUNDLE: rclone finds no credentials with it.
    env: certificate ? { SSL_CERT_FILE: CERTIFICATE, REQUESTS_CA_BUNDLE: CERTIFICATE } : {},
  };
}

/** For clients that read no variable, such as Debian's wget. Not for other services: they may rewrite that file when they start. */
export function withSystemTrust(services: readonly ServiceFacts[], reach: Reach): Reach {
  const onNode = reach.files[CERTIFICATE];
  return onNode === undefined
    ? reach
    : withFilesFor(services, { '/etc/ssl/certs/ca-certificates.crt': onNode }, reach);
}

/** Names that lead to the same servers share an address: AWS has more than a hundred. */
export function planRoutes(
  routes: readonly Route[],
): Pick<Reach, 'hosts'> & { readonly rules: readonly string[] } {
  const standIns = new Map<string, string>();
  const hosts: Record<string, string> = {};
  const rules = [...Map.groupBy(routes, ({ host }) => host)].flatMap(([host, own]) => {
    const ways = own.map(({ port, to }) => `${port} ${to}`);
    if (isIP(host) !== 0) return ways.map((way) => `${host} ${way}`);
    const kind = String([...new Set(ways)].sort());
    const address = standIns.get(kind) ?? `${STAND_IN}.${standIns.size + 1}`;
    standIns.set(kind, address);
    hosts[host] = address;
    return ways.map((way) => `${address} ${way}`);
  });
  return { hosts, rules: [...new Set(rules)] };
}
