// swarm-drill open: opens the application that `run --keep` has kept, for a browser on this machine.
import { Command } from 'commander';
import type { KeptRequest } from '../open/find-kept.ts';
import { engineOption } from './options.ts';

const more = `
It opens each published port, and each port in a Traefik label, on 127.0.0.1. On Linux, they
serve only you and root. Ctrl-C closes them.

Examples:
  swarm-drill open shop              opens what the last \`run shop --keep\` has kept
  swarm-drill open shop admin:9000   also opens a port that is not published`;

export const openSubcommand = new Command('open')
  .description('forward the ports of an application that `run --keep` left running, to open it in a browser')
  .argument('[drill]', 'name of the drill (optional if only one drill was kept)')
  .argument('[service:port...]', 'additional container ports to forward')
  .option('--lab <name>', 'lab name, as printed by `run --keep` (default: the newest lab with this drill)')
  .addOption(engineOption())
  .addHelpText('after', more)
  .action(async (first: string | undefined, ports: string[], options: Omit<KeptRequest, 'drill'>) => {
    const { openKept } = await import('../open/open.ts');
    if (first?.includes(':')) await openKept(options, [first, ...ports]);
    else await openKept({ ...options, drill: first }, ports);
  });
