// For `node --import` in a clone: lets tests and benchmarks import the built-in drills and their fixtures.
import { registerHooks } from 'node:module';
import { load, resolve } from './hooks.mjs';

registerHooks({ resolve, load });
