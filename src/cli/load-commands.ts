// Loads the code of a command. It has hundreds of modules, which Node.js loads faster with `require` than with `import`.
import { createRequire } from 'node:module';
import type { Command } from 'commander';
import type * as watch from '../runner/watch/watch.ts';
import type * as run from '../runner/run.ts';
import type * as restore from './restore/run-restore.ts';

const require = createRequire(import.meta.url);

/** @param file in commands/, without its extension @param name of its export */
export const command = (file: string, name: string) => async (): Promise<Command> =>
  (require(`./commands/${file}.js`) as Record<string, Command>)[name] as Command;

export const loadWatch = () => require('../runner/watch/watch.js') as typeof watch;
export const loadRun = () => require('../runner/run.js') as typeof run;
export const loadRestore = () => require('./restore/run-restore.js') as typeof restore;
