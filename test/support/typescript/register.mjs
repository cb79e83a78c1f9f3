// For `node --import` in a clone: lets Node.js run tests and benchmarks, which are in TypeScript, on the code in dist/.
import { registerHooks } from 'node:module';
import { updateDist } from '../../../src/cli/update-dist.mjs';
import * as hooks from './hooks.mjs';

const dist = (await updateDist()).href;
hooks.initialize(dist);
process.setSourceMapsEnabled(true);
registerHooks({ resolve: hooks.resolve, load: hooks.load });
