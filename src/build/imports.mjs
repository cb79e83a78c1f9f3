// Points the imports of a compiled file to what is in dist/.
import { parse } from 'acorn';
import { full } from 'acorn-walk';
import { BUNDLED, bundleOf, NEWER_GLOBALS } from './bundled.mjs';

/** Only processes of this program run them. */
const LOADS_AT_ONCE = /^src\/(?:cli|runner)\//;

/**
 * @param {string} code
 * @param {string} source its path in the clone
 * @param {string} toDist the path from the file's folder
 */
export function rewriteImports(code, source, toDist) {
  /** @type {{ start: number, end: number, text: string }[]} */
  const edits = [];
  let added = '';
  full(parse(code, { ecmaVersion: 'latest', sourceType: 'module' }), (node) => {
    if (!('source' in node) || node.source?.type !== 'Literal') return;
    const name = String(node.source.value);
    edits.push({ ...node.source, text: `'${inDist(name, toDist)}'` });
    if (node.type !== 'ImportExpression' || !name.startsWith('.') || !LOADS_AT_ONCE.test(source)) return;
    edits.push({ start: node.start, end: node.start + 'import('.length, text: '$import(import.meta.url, ' });
    added = `import { importAtOnce as $import } from '${toDist}/loader/at-once.mjs';\n`;
  });
  let result = code;
  for (const { start, end, text } of edits.sort((a, b) => b.start - a.start))
    result = result.slice(0, start) + text + result.slice(end);
  return result + added;
}

/** @param {string} name @param {string} toDist */
function inDist(name, toDist) {
  if (name.endsWith(`/${NEWER_GLOBALS}`)) return `${toDist}/${bundleOf(NEWER_GLOBALS)}.js`;
  if (BUNDLED.includes(name)) return `${toDist}/${bundleOf(name)}.js`;
  return name.startsWith('.') ? name.replace(/\.ts$/, '.js') : name;
}
