// The lab's substitute for the monitors to which a backup job reports: the hosts under `pings`.
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { execInContainer } from '../../../lab/engine/process.ts';
import { imageReference } from '../../../lab/image/images.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { seconds } from '../../../support/clock.ts';
import { waitUntil } from '../../../support/poll.ts';
import type { OpenServer } from '../../restore/runbook/servers/server.ts';

const PORT = 80;
const LOG = '/run/pings';

/** $0 is the server, and $1 has the names in its certificate. */
const START = `cd /run
key='-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 30'
openssl req -x509 $key -subj '/CN=swarm-drill monitors' -addext keyUsage=keyCertSign -keyout ca.key -out ca.crt
openssl req -x509 $key -subj /CN=pings -CA ca.crt -CAkey ca.key -keyout tls.key -out tls.crt \\
  -addext basicConstraints=CA:FALSE -addext "subjectAltName=$1"
rm ca.key
exec python3 -I -c "$0" ${PORT} ${LOG}`;

export interface Ping {
  readonly method: string;
  readonly host: string;
  /** The path and the query. */
  readonly target: string;
}

export interface Monitors extends Pick<OpenServer<never>, 'routes' | 'trust'> {
  /** Returns the requests since the last call. */
  readonly takePings: () => Promise<Ping[]>;
}

/** @param pings hosts, each with a port or for 80 and 443 */
export async function openMonitors({ site }: Swarm, pings: readonly string[]): Promise<Monitors> {
  const endpoints = pings.flatMap((one) => {
    const [host = '', port] = one.toLowerCase().split(':');
    return (port === undefined ? [80, 443] : [Number(port)]).map((each) => ({ host, port: each }));
  });
  const names = new Set(endpoints.map(({ host }) => `${isIP(host) ? 'IP' : 'DNS'}:${host}`));
  const program = readFileSync(join(import.meta.dirname, 'pings.py'), 'utf8');
  const { engine, container, address } = await site.createServer('pings', {
    Image: imageReference(site.lab, 'tools'),
    Entrypoint: ['sh', '-ec', START, program, [...names].join(',')],
  });
  await engine.containers.start(container);
  const exec = (script: string): Promise<string> => execInContainer(engine, container, ['sh', '-ec', script]);
  const certificate = await waitUntil(
    'the server for the pings',
    async () => ({ done: await exec(`test -e ${LOG}; cat /run/ca.crt`) }),
    { limit: seconds(60) },
  );
  return {
    routes: endpoints.map((one) => ({ ...one, to: `${address}:${PORT}` })),
    trust: { certificate },
    takePings: async () =>
      (await exec(`cat ${LOG}; : >${LOG}`))
        .split('\n')
        .filter((line) => line !== '')
        .map((line) => JSON.parse(line) as Ping),
  };
}

/** What the APIs of monitors call their signals, and exit codes. Any other part of an address may be its secret. */
const PUBLIC =
  /^(?:|api|ping|push|start|fail|log|status|state|up|down|run|complete|success|ok|error|\d{1,3})$/i;

/** Returns it without its secret: `GET hc-ping.com/…/start`. */
export const showPing = ({ method, host, target }: Ping): string =>
  `${method} ${host}${target.replaceAll(/[^/?&=]+/g, (part) => (PUBLIC.test(part) ? part : '…'))}`;

export const describePings = (night: number, pings: readonly Ping[]): string =>
  pings.length === 0
    ? `on night ${night}, the job sent no ping`
    : `on night ${night}, a server of the lab answered the job's pings with 200: ${pings.map(showPing).join(', ')}`;
