// swarm-drill swarm bundle: writes `manifest` and the `swarm` commands as one file, for hosts where swarm-drill is not installed.
import { readFile, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { Command } from 'commander';
import { bundledVersion, isClone, PACKAGE, STARTED } from '../../../support/project.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { replaceAtomically } from '../../../support/write-file.ts';
import { resolveOutput } from '../../../swarm-backup/file/paths.ts';
import { NEEDED_NODE } from '../../../support/node-version.mjs';

const examples = `
Examples:
  swarm-drill swarm bundle --output swarm-drill.mjs
  scp swarm-drill.mjs root@manager-1:/usr/local/sbin/swarm-drill`;

export const bundleCommand = new Command('bundle')
  .description('write these commands and `manifest` as one file, for hosts that have only Node.js')
  .requiredOption('--output <file>', 'the file to write')
  .option('--overwrite', 'replace the file if it exists')
  .addHelpText('after', examples)
  .action(
    async ({ output, overwrite = false }: { readonly output: string; readonly overwrite?: boolean }) => {
      const file = await resolveOutput({ output, overwrite }, { localPath: undefined });
      const text = await readBundle();
      await replaceAtomically(file, (temporary) => writeFile(temporary, text, { mode: 0o755 }));
      const copy = commandLine(['scp', relative(process.cwd(), file)]);
      console.log(
        `wrote ${file}: it needs ${NEEDED_NODE}, and nothing else\nto copy it to a manager: ${copy} root@manager-1:/usr/local/sbin/swarm-drill`,
      );
    },
  );

/** A clone makes it from its sources. A package contains it, because what makes it is not installed for users. */
async function readBundle(): Promise<string> {
  if (bundledVersion !== undefined) return readFile(STARTED, 'utf8');
  if (!isClone) return readFile(join(PACKAGE, 'dist/swarm-drill.mjs'), 'utf8');
  const { buildBundle } = (await import(join(PACKAGE, 'bundle/build.mjs'))) as {
    buildBundle: () => Promise<string>;
  };
  return buildBundle();
}
