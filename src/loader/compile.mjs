// Makes JavaScript for Node.js 20 of a TypeScript file. Every line stays where it is, so a stack names the right one without a source map.
// The text of a function is also the same in a clone and in a package, on each version of Node.js: evidence knows a check by it.
import { createRequire } from 'node:module';
import { lowerUsing } from './lower-using.mjs';

/**
 * For an `import`, Node.js would read its megabytes of text twice more, to find the format and the exports.
 * @type {typeof import('@swc/wasm-typescript')}
 */
const { transformSync } = createRequire(import.meta.url)('@swc/wasm-typescript');

/**
 * Replaces types with spaces, with the library and the rules of Node.js's own type stripping, and `using` with `try`.
 * @param {string} source
 * @param {{ readonly file: string, readonly resources: string }} names of the file for errors, and of resources.mjs as the result imports it
 * @throws {SyntaxError} with file, line and the text around it in its stack
 */
export function compile(source, { file, resources }) {
  const code = stripTypes(source, file);
  // CommonJS can't import resources.mjs.
  return file.endsWith('.cts') ? code : lowerUsing(code, resources);
}

/** @param {string} source @param {string} file */
function stripTypes(source, file) {
  try {
    return transformSync(source, { mode: 'strip-only', filename: file }).code;
  } catch (thrown) {
    const { message, startLine, snippet } =
      /** @type {{ message: string, startLine?: number, snippet?: string }} */ (thrown);
    if (startLine === undefined) throw thrown;
    const error = new SyntaxError(message);
    error.stack = `${file}:${startLine}\n${snippet}\nSyntaxError: ${message}`;
    throw error;
  }
}
