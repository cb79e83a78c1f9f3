// Checks the types of the files in its arguments, and of what they import from outside of this program, by the rules of the project's
// tsconfig.json. Prints a CheckedTypes as JSON.
import { join, relative } from 'node:path';
import ts from 'typescript';
import { isClone, PACKAGE, PROJECT } from '../../support/project.ts';
import type { CheckedTypes } from './type-check.ts';

/** For a project without a tsconfig.json. */
const DEFAULTS: ts.CompilerOptions = {
  strict: true,
  noImplicitAny: false,
};
/** The diagnostics for an `extends` that is missing, unreadable or circular. */
const BROKEN_SETTINGS = [6053, 5083, 18000];

const settings = readSettings(join(PROJECT, 'tsconfig.json'));
const program = ts.createProgram(process.argv.slice(2), {
  ...settings.options,
  noEmit: true,
  // Match how drills are loaded, whatever the project's own build does.
  target: ts.ScriptTarget.ESNext,
  module: ts.ModuleKind.Preserve,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  rootDir: '/',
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

const userFiles = program.getSourceFiles().filter(isUserFile);
/** Drills are modules, also where package.json has "type": "commonjs": see src/runner/select/import-typescript.ts. */
const ONLY_IN_COMMONJS = [1286, 1287, 1295, 1309, 1470];

const errors = [
  ...settings.errors,
  ...userFiles.flatMap((file) => [
    ...program.getSyntacticDiagnostics(file),
    ...program.getSemanticDiagnostics(file),
  ]),
].filter(({ code }) => !ONLY_IN_COMMONJS.includes(code));
const files = [...settings.files, ...program.getSourceFiles().map(({ fileName }) => fileName)];
console.log(JSON.stringify({ errors: errors.map(format), files } satisfies CheckedTypes));

function readSettings(path: string) {
  if (!ts.sys.fileExists(path)) return { options: DEFAULTS, errors: [], files: [path] };
  const source = ts.readJsonConfigFile(path, (file) => ts.sys.readFile(file));
  // Skip listing the project's files, which can be slow.
  const host = { ...ts.sys, readDirectory: () => [] };
  const parsed = ts.parseJsonSourceFileConfigFileContent(source, host, PROJECT, undefined, path);
  const { parseDiagnostics } = source as unknown as { parseDiagnostics: readonly ts.Diagnostic[] };
  return {
    options: parsed.options,
    errors: [...parseDiagnostics, ...parsed.errors.filter(({ code }) => BROKEN_SETTINGS.includes(code))],
    files: [path, ...(source.extendedSourceFiles ?? [])],
  };
}

function declarations(entry: string): string {
  return join(PACKAGE, isClone ? `src/${entry}.ts` : `dist/${entry}.d.ts`);
}

/** Whether it is one of the user's files. swarm-drill's own files and libraries need no check. */
function isUserFile({ fileName }: ts.SourceFile): boolean {
  return !fileName.startsWith(join(PACKAGE, 'src/')) && !/\/(node_modules|\.install-[^/]*)\//.test(fileName);
}

function format({ file, start = 0, messageText }: ts.Diagnostic): string {
  const text = ts.flattenDiagnosticMessageText(messageText, '\n').split('\n')[0] ?? '';
  if (!file) return text;
  const { line, character } = file.getLineAndCharacterOfPosition(start);
  return `${relative(process.cwd(), file.fileName)}:${line + 1}:${character + 1}: ${text}`;
}
