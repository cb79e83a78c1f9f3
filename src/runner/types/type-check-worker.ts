// Checks the types of the files in its arguments, and of what they import from outside of this program, by the rules of the project's
// tsconfig.json. Prints a CheckedTypes as JSON.
import { join, relative } from 'node:path';
import { API, type Diagnostic, ModuleKind, ModuleResolutionKind, ScriptTarget } from 'typescript/sync';
import { isClone, PACKAGE, PROJECT } from '../../support/project.ts';
import { readTsconfig } from './tsconfig.ts';
import type { CheckedTypes } from './type-check.ts';

const settings = readTsconfig(join(PROJECT, 'tsconfig.json'));
using api = new API();
const program = api.createProgram(process.argv.slice(2), {
  ...settings.options,
  noEmit: true,
  // Match how drills are loaded, whatever the project's own build does.
  target: ScriptTarget.ESNext,
  module: ModuleKind.Preserve,
  moduleResolution: ModuleResolutionKind.Bundler,
  rootDir: '/',
  composite: false,
  skipLibCheck: true,
  // Node.js requires file extensions in imports.
  allowImportingTsExtensions: true,
  // The library that the drills get: see src/runner/select/import-typescript.ts.
  paths: {
    ...settings.options.paths,
    'swarm-drill': [declarations('index')],
    'swarm-drill/workload': [declarations('workload')],
  },
});

const sources = program.getSourceFileNames();
/** Drills are modules, also where package.json has "type": "commonjs": see src/runner/select/import-typescript.ts. */
const ONLY_IN_COMMONJS = [1286, 1287, 1295, 1309, 1470];

const errors = [
  ...settings.errors,
  ...sources
    .filter(isUserFile)
    .flatMap((file) => [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)]),
].filter(({ code }) => !ONLY_IN_COMMONJS.includes(code));
const files = [...settings.files, ...sources];
console.log(JSON.stringify({ errors: errors.map(format), files } satisfies CheckedTypes));

function declarations(entry: string): string {
  return join(PACKAGE, isClone ? `src/${entry}.ts` : `dist/${entry}.d.ts`);
}

/** Whether it is one of the user's files. swarm-drill's own files and libraries need no check. */
function isUserFile(fileName: string): boolean {
  return !fileName.startsWith(join(PACKAGE, 'src/')) && !/\/(node_modules|\.install-[^/]*)\//.test(fileName);
}

function format({ fileName, startPosition, text }: Diagnostic): string {
  const [message = ''] = text.split('\n');
  if (!fileName || !startPosition) return message;
  const { line, character } = startPosition;
  return `${relative(process.cwd(), fileName)}:${line + 1}:${character + 1}: ${message}`;
}
