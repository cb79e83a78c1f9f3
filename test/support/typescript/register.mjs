// For `node --import` in a clone: lets Node.js run tests and benchmarks, which are in TypeScript, on the code in dist/.
import module from 'node:module';
import { updateDist } from '../../../src/cli/update-dist.mjs';
import * as hooks from './hooks.mjs';

const dist = (await updateDist()).href;
hooks.initialize(dist);
process.setSourceMapsEnabled(true);
const { registerHooks } = /** @type {{ registerHooks?: (hooks: object) => void }} */ (module);
if (registerHooks) registerHooks({ resolve: hooks.resolve, load: hooks.load });
else module.register('./hooks.mjs', { parentURL: import.meta.url, data: dist });
