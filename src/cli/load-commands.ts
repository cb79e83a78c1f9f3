// Loads the commands that have hundreds of modules, which Node.js 20 does a quarter faster with `require` than with `import`.
import { createRequire } from 'node:module';
import type * as run from '../runner/run.ts';
import type * as init from './commands/init.ts';
import type * as validate from './commands/validate.ts';
import type * as restore from './restore/run-restore.ts';

const require = createRequire(import.meta.url);

export const loadInit = () => require('./commands/init.js') as typeof init;
export const loadValidate = () => require('./commands/validate.js') as typeof validate;
export const loadRun = () => require('../runner/run.js') as typeof run;
export const loadRestore = () => require('./restore/run-restore.js') as typeof restore;
