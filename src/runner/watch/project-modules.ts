// Lets `watch` load the modules of the project again, and tells which ones a drill has imported.
import { createRequire, type ModuleHooks, registerHooks, type ResolveHookSync } from 'node:module';
import { fileURLToPath } from 'node:url';

const DIST = fileURLToPath(new URL('../..', import.meta.url));

/** jiti keeps TypeScript, JSON and CommonJS here. */
const { cache } = createRequire(import.meta.url);
/** The paths that the hook has seen. */
const resolved: string[] = [];
let saves = 0;
let hooks: ModuleHooks | undefined;

const isOfProject = (file: string): boolean => !file.startsWith(DIST) && !file.includes('/node_modules/');

/** jiti leaves ES modules in JavaScript to Node.js, which runs each URL only once. They get another URL after each save. */
const resolve: ResolveHookSync = (specifier, context, next) => {
  const found = next(specifier, context);
  if (!found.url.startsWith('file:') || !isOfProject(fileURLToPath(found.url))) return found;
  resolved.push(fileURLToPath(found.url));
  return { ...found, url: `${found.url}?save=${saves}` };
};

/** From now on, the modules of the project run again when they are imported. */
export function forgetProjectModules(): void {
  hooks ??= registerHooks({ resolve });
  for (const file of takeProjectModules()) Reflect.deleteProperty(cache, file);
  saves++;
}

/** Returns the paths of the project's modules that were imported since `forgetProjectModules`; ES modules in JavaScript only once. */
export const takeProjectModules = (): string[] => [
  ...Object.keys(cache).filter(isOfProject),
  ...resolved.splice(0),
];
