// swarm-drill bench: runs the measurements of bench/bench.ts and prints them as ratios on one machine.
import { join } from 'node:path';
import { Command } from 'commander';
import { PACKAGE } from '../../support/project.ts';

export const benchSubcommand = new Command('bench')
  .description('measure how fast swarm-drill is on this machine')
  .argument(
    '[part...]',
    'what to measure: swarm, drill, manifest, restore, stored, jobs, first-run, contents (default: all these), watch, copies, commands, commits, example, growth, parts or production-manifest',
  )
  .action(async (parts: string[]) => {
    await import(join(PACKAGE, 'test/support/typescript/register.mjs'));
    const { bench } = (await import(join(PACKAGE, 'bench/bench.ts'))) as {
      bench: (parts: readonly string[]) => Promise<void>;
    };
    await bench(parts);
  });
