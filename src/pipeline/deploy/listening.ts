// On which ports something in a container listens. A connection can't tell: the engine's proxy accepts it for a container that does not.
import type { Container } from './lives.ts';

export interface Listener {
  readonly port: number;
  /** Whether only the container itself can connect. */
  readonly isLocal: boolean;
  /** To which a program in the container's network connects. */
  readonly address: string;
}

/** The kernel's tables of sockets. It may have no IPv6. */
const READ = 'cat "/proc/$0/net/tcp" "/proc/$0/net/tcp6" 2>/dev/null; true';

/** Returns nothing for a container that has ended. One in the network of its node has the node's ports, too. */
export const listListeners = async ({ node, inspection }: Container): Promise<Listener[]> =>
  readListeners(await node.exec(['sh', '-c', READ, String(inspection.State.Pid)]));

/** @param table as `/proc/net/tcp` has it: state 0A is LISTEN, and the bytes of each four are in reverse order */
export function readListeners(table: string): Listener[] {
  return [...table.matchAll(/^ *\d+: ([\dA-F]{8}|[\dA-F]{32}):([\dA-F]{4}) \S+ 0A /gm)].map(
    ([, written = '', port = '']) => {
      const address = addressOf(written);
      const isAny = /^0+$/.test(written);
      return {
        port: Number.parseInt(port, 16),
        isLocal: /^(?:127\.|(?:0000:){7}0001$)/.test(address),
        address: isAny ? '127.0.0.1' : address,
      };
    },
  );
}

function addressOf(written: string): string {
  const bytes = Buffer.from(written, 'hex').swap32();
  const hex = bytes.toString('hex');
  const isVersion4 = bytes.length === 4 || hex.startsWith(`${'0'.repeat(20)}ffff`);
  return isVersion4 ? bytes.subarray(-4).join('.') : hex.replaceAll(/.{4}(?!$)/g, '$&:');
}
