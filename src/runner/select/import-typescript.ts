// Imports a drill in TypeScript with jiti, which keeps every line number.
import { join } from 'node:path';
import { createJiti } from 'jiti';
import { createBackupDrill } from '../../drill-kinds/backup-drill.ts';
import * as index from '../../index.ts';
import { isClone, PACKAGE } from '../../support/project.ts';
import * as workload from '../../workload.ts';
import { BABEL_PLUGINS } from './babel-plugins.ts';
import type { Overrides } from '../../project/drill-file/overrides.ts';

let lastImport: Promise<unknown> = Promise.resolve();

/** Returns the exports of the file. Files are imported one at a time: jiti would otherwise run a module twice that two of them import. */
export function importTypeScript(file: string, overrides: Overrides = {}): Promise<unknown> {
  // The file calls `backupDrill()` while it is imported, so that function has to know the overrides already.
  const library = { ...index, backupDrill: createBackupDrill(overrides) };
  const jiti = createJiti(file, {
    // The library of the running program, also if the project has none or another one installed.
    virtualModules: { 'swarm-drill': library, 'swarm-drill/workload': workload },
    // A user's drill may contain passwords, so only the built-in ones are cached.
    fsCache: isClone && file.startsWith(`${PACKAGE}/`) && join(PACKAGE, 'node_modules/.cache/jiti'),
    // As in Node.js, a default import is the default export and nothing else.
    interopDefault: false,
    transformOptions: { babel: { plugins: BABEL_PLUGINS } },
  });
  const imported = lastImport.then(() => jiti.import(file));
  lastImport = imported.catch(() => undefined);
  return imported;
}
