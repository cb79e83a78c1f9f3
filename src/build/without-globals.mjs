// Two bundled libraries write to `globalThis` when they are loaded, to find their other copies. Importing swarm-drill must change nothing there.
import { readFileSync } from 'node:fs';

/** @type {import('esbuild').Plugin} */
export const withoutGlobals = {
  name: 'without globals',
  setup(building) {
    // This copy of zod keeps its settings to itself, so those of a project don't change its messages.
    building.onLoad({ filter: /zod.v4.core.(?:core|registries)\.js$/ }, ({ path }) => ({
      contents: `const globalThis = {};\n${readFileSync(path, 'utf8')}`,
    }));
    // Copies of signal-exit have to know each other, or a process ignores Ctrl-C. It is loaded when execa starts its first program.
    building.onResolve({ filter: /^signal-exit$/ }, ({ kind, path, resolveDir }) =>
      kind === 'import-statement' ? { path, namespace: 'later', pluginData: resolveDir } : undefined,
    );
    building.onLoad({ filter: /./, namespace: 'later' }, ({ pluginData }) => ({
      contents: `export const onExit = (...args) => require('signal-exit').onExit(...args);`,
      resolveDir: pluginData,
    }));
  },
};
