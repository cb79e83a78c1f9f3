// The program that bundle/build.mjs makes one file of: `manifest` and the `swarm` commands, for hosts where nothing else is installed.
import { completeSearchPath } from '../src/support/program/search-path.mjs';

// Node.js is silent about what libraries use only while they are in node_modules, and docker-modem calls url.parse().
process.noDeprecation = true;

void start();

async function start(): Promise<void> {
  completeSearchPath();
  const { runCommandLine } = await import('../src/cli/command-line.ts');
  const { programFrom } = await import('../src/support/project.ts');
  const program = programFrom(process.cwd());
  await runCommandLine(process.argv.slice(2), {
    description:
      'The part of swarm-drill for production hosts: records a manifest, and backs up and restores the state of a swarm.',
    afterUsage:
      'note: this file is the small build of swarm-drill for production hosts. For other commands, such as `run`, install the npm package.',
    commands: {
      manifest: async () => (await import('../src/cli/commands/manifest.ts')).manifestSubcommand,
      swarm: async () => (await import('../src/cli/commands/swarm/swarm.ts')).swarmSubcommand,
    },
    reword: (text) => text.replaceAll(/swarm-drill(?= (?:swarm|manifest))/g, () => program),
  });
}
