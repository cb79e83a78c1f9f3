// For `node --import` in a clone: lets Node.js start a TypeScript file, such as a test, with the compiled sources.
import { updateDist } from './dist.mjs';

const dist = await updateDist();
/** @type {typeof import('../loader/loader.mjs')} */
const { loadTypeScript } = await import(new URL('loader/loader.mjs', dist).href);
loadTypeScript();
