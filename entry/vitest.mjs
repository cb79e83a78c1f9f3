// The entry `swarm-drill/vitest`. A clone that is linked with `npm link` runs its sources.
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';

const isClone = existsSync(new URL('../src', import.meta.url));

/** Without `await`, because a project in CommonJS requires this file. @type {typeof import('../src/vitest.ts')} */
export const { drills } = createRequire(import.meta.url)(isClone ? '../src/vitest.ts' : '../dist/vitest.js');
