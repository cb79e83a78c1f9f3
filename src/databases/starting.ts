// What listens and runs in the container of a server: its image may still be setting it up, with a first server that it will end.
import type { Starting } from './data-store.ts';

/** A line for the shell that prints what `readStarting` reads. */
export const LOOK =
  'cat /proc/net/tcp /proc/net/tcp6 2>/dev/null; echo ---; cat /proc/[0-9]*/cmdline 2>/dev/null; true';

/** 127.0.0.0/8 and ::1, as the kernel prints them. Docker's name server is among them. */
const LOOPBACK = /^(?:0{16}FFFF0000)?[\dA-F]{6}7F$|^0{24}01000000$/;

export function readStarting(printed: string): Starting {
  const [sockets = '', ...commands] = printed.split('---\n');
  const open = [...sockets.matchAll(/^\s*\d+: (\w+):(\w+) \S+ 0A /gm)];
  return {
    ports: open
      .filter(([, address = '']) => !LOOPBACK.test(address))
      .map(([, , port = '']) => Number.parseInt(port, 16)),
    commands: commands.join(' ').replaceAll('\0', ' '),
  };
}

/** Bitnami's first server listens to its container alone, while the entry point runs. That of LinuxServer.io reads a temporary file. */
export const mayBeFirstServer = ({ ports, commands }: Starting): boolean =>
  (ports.length === 0 && /entrypoint\.sh/.test(commands)) || commands.includes('--init-file=/tmp/');
