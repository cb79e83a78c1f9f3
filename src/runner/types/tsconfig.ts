// Reads a project's tsconfig.json, which may have been written for an older TypeScript.
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { serverFS } from 'typescript/fs';
import { API, type CompilerOptions, type Diagnostic } from 'typescript/sync';

export interface Tsconfig {
  readonly options: CompilerOptions;
  /** Why it can't be read. An option that TypeScript has removed is no error. */
  readonly errors: readonly Diagnostic[];
  /** The file itself, even if it is missing, and those that it extends. */
  readonly files: readonly string[];
}

/** For a project without a tsconfig.json. */
const DEFAULTS: CompilerOptions = { strict: true, noImplicitAny: false };
/** The diagnostics for an `extends` that is missing, unreadable or circular. */
const BROKEN_EXTENDS = [6053, 5083, 18000];

export function readTsconfig(path: string): Tsconfig {
  if (!existsSync(path)) return { options: DEFAULTS, errors: [], files: [path] };
  const files = new Set([path]);
  using api = new API({
    fs: {
      // The API does not list the files that a tsconfig extends.
      readFile(file) {
        files.add(file);
        return serverFS.useOS;
      },
      // Skip listing the project's files, which can be slow.
      getAccessibleEntries: () => ({ files: [], directories: [], symlinks: [] }),
      directoryExists: serverFS.useOS,
      fileExists: serverFS.useOS,
      realpath: serverFS.useOS,
      stat: serverFS.useOS,
      writeFile: serverFS.error,
      removeFile: serverFS.error,
    },
  });
  const { error: syntaxError } = api.readConfigFile(path);
  const { options, errors } = api.parseConfigFile(path);
  return {
    options: replaceBaseUrl(options),
    errors: syntaxError ? [syntaxError] : errors.filter(({ code }) => BROKEN_EXTENDS.includes(code)),
    files: [...files],
  };
}

/** TypeScript 7 reads `baseUrl`, but ignores it. These `paths` find the same modules. */
function replaceBaseUrl({ baseUrl, ...options }: CompilerOptions & { baseUrl?: string }): CompilerOptions {
  if (baseUrl === undefined) return options;
  const paths = Object.entries({ '*': ['*'], ...options.paths }).map(
    ([pattern, targets]) => [pattern, targets.map((target) => resolve(baseUrl, target))] as const,
  );
  return { ...options, paths: Object.fromEntries(paths) };
}
