// Which user has the other end of a local TCP connection. Linux lists the owner of each socket in /proc/net.
import { readFile } from 'node:fs/promises';
import { endianness } from 'node:os';

export interface Endpoint {
  /** IPv4. */
  readonly address: string;
  readonly port: number;
}

/** The remote end of a listening socket. */
export const NO_ENDPOINT: Endpoint = { address: '0.0.0.0', port: 0 };

/** A socket of IPv6, as Java opens them, has these bytes before an address of IPv4. */
const IPV4_MAPPED = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255];

/** The kernel writes a table in pieces, and may skip a row while other sockets come and go. */
const ATTEMPTS = 3;

/** Returns the user id; undefined if no process has such a socket open, or the platform does not list them. */
export async function findSocketOwner(local: Endpoint, remote: Endpoint): Promise<number | undefined> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++)
    for (const [table, prefix] of [['tcp', []] as const, ['tcp6', IPV4_MAPPED] as const]) {
      const ends = `: ${format(local, prefix)} ${format(remote, prefix)} `;
      const text = await readFile(`/proc/net/${table}`, 'latin1').catch(() => '');
      const row = text.split('\n').find((line) => line.includes(ends));
      const [uid, , inode = '0'] = row?.trim().split(/ +/).slice(7) ?? [];
      // A socket that its process has closed has no inode, and is listed as root's.
      if (inode !== '0') return Number(uid);
    }
  return undefined;
}

/** The table has an address as words of 32 bits, in the processor's byte order. */
function format({ address, port }: Endpoint, prefix: readonly number[]): string {
  const bytes = Buffer.from([...prefix, ...address.split('.').map(Number)]);
  if (endianness() === 'LE') bytes.swap32();
  return `${bytes.toString('hex')}:${port.toString(16).padStart(4, '0')}`.toUpperCase();
}
