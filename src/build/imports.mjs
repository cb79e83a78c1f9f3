// Points the imports of a compiled file to what is in dist/.
import { parse } from 'acorn';
import { full } from 'acorn-walk';
import { BUNDLED, bundleOf, NEWER_GLOBALS } from './bundled.mjs';

/**
 * @param {string} code
 * @param {string} toDist the path from the file's folder
 */
export function rewriteImports(code, toDist) {
  /** @type {import('acorn').Literal[]} */
  const names = [];
  full(parse(code, { ecmaVersion: 'latest', sourceType: 'module' }), (node) => {
    if ('source' in node && node.source?.type === 'Literal') names.push(node.source);
  });
  let result = code;
  for (const { start, end, value } of names.sort((a, b) => b.start - a.start))
    result = `${result.slice(0, start)}'${inDist(String(value), toDist)}'${result.slice(end)}`;
  return result;
}

/** @param {string} name @param {string} toDist */
function inDist(name, toDist) {
  if (name.endsWith(`/${NEWER_GLOBALS}`)) return `${toDist}/${bundleOf(NEWER_GLOBALS)}.js`;
  if (BUNDLED.includes(name)) return `${toDist}/${bundleOf(name)}.js`;
  return name.startsWith('.') ? name.replace(/\.ts$/, '.js') : name;
}
