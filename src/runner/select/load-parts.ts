// Loads the code for a kind of drill file at its first use. Each part has hundreds of modules, which Node.js loads faster with
// `require` than with `import`. Don't `import()` them elsewhere: `require` fails while one of their modules is being imported.
import { createRequire } from 'node:module';
import type * as backupDrill from '../../drill-kinds/backup-drill.ts';
import type * as unfinished from '../../operations/init/unfinished.ts';
import type * as typeScript from './import-typescript.ts';

const require = createRequire(import.meta.url);

export const loadYamlDrills = () => ({
  ...(require('../../operations/init/unfinished.js') as typeof unfinished),
  ...(require('../../drill-kinds/backup-drill.js') as typeof backupDrill),
});

export const loadTypeScriptDrills = () => require('./import-typescript.js') as typeof typeScript;
