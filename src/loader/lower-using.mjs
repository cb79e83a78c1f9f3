// Rewrites `using` and `await using`, which Node.js has since version 24, as `try` and `finally`. It only inserts text into the lines that are
// there. Compilers that know `using` print the whole file anew.
import { parse } from 'acorn';
import { ancestor } from 'acorn-walk';

/** @import { AnyNode, VariableDeclaration } from 'acorn' */

/**
 * Text that replaces the code from `start` to `end`. Edits at one position are made in the order of `rank`: what closes comes first, from
 * the inside out, and what opens follows from the outside in.
 * @typedef {{ start: number, end: number, text: string, rank: number }} Edit
 */

/**
 * The code at whose end resources are disposed. `first` is a statement to begin it with.
 * @typedef {{ start: number, end: number, depth: number, isAsync: boolean, first?: string, hasExports?: boolean }} Scope
 */

/**
 * @param {string} code a module in JavaScript
 * @param {string} resources what the result imports resources.mjs as
 */
export function lowerUsing(code, resources) {
  if (!/\busing\s/.test(code)) return code;
  /** @type {Edit[]} */
  const edits = [];
  /** @type {Map<AnyNode, Scope>} */
  const scopes = new Map();
  ancestor(parse(code, { ecmaVersion: 'latest', sourceType: 'module', preserveParens: true }), {
    VariableDeclaration(declaration, _, path) {
      if (!declaration.kind.endsWith('using')) return;
      const parent = /** @type {AnyNode} */ (path.at(-2));
      const scope = scopeOf(declaration, path);
      scopes.set(parent, { ...scope, isAsync: scope.isAsync || scopes.get(parent)?.isAsync === true });
      edits.push(...declareAsConstant(declaration, path.length));
    },
  });
  if (scopes.size === 0) return code;
  edits.push(...[...scopes.values()].flatMap(disposeAtEnd));
  return `${applyEdits(code, edits)}\nimport { Resources as $Resources } from ${JSON.stringify(resources)};\n`;
}

/** @param {VariableDeclaration} declaration */
const useOf = ({ kind }) => (kind === 'using' ? '$resources.use' : '$resources.useAsync');

/**
 * @param {VariableDeclaration} declaration
 * @param {number} depth
 * @returns {Edit[]}
 */
function declareAsConstant(declaration, depth) {
  const { start, declarations } = declaration;
  const end = declarations[0]?.start ?? start;
  return [
    { start, end, text: 'const '.padEnd(end - start), rank: Infinity },
    ...declarations.flatMap(({ init }) =>
      init ? surround({ ...init, depth }, `${useOf(declaration)}(`, ')') : [],
    ),
  ];
}

/**
 * @param {VariableDeclaration} declaration
 * @param {readonly AnyNode[]} path from the module to the declaration
 * @returns {Scope}
 */
function scopeOf(declaration, path) {
  const parent = /** @type {AnyNode} */ (path.at(-2));
  const common = { depth: path.length - 1, isAsync: declaration.kind === 'await using' };
  if (parent.type === 'ForOfStatement') {
    const { name } = /** @type {import('acorn').Identifier} */ (declaration.declarations[0]?.id);
    return { ...common, ...spanOf([parent.body]), first: `${useOf(declaration)}(${name});` };
  }
  // Else it is a block or the module: type stripping refuses `using` at the start of a counting loop.
  const { body } = /** @type {import('acorn').Program} */ (parent);
  const statements = body.slice(body.findIndex(({ type }) => type !== 'ImportDeclaration'));
  const hasExports = statements.some(({ type }) => /^(?:Import|Export)/.test(type));
  return { ...common, ...spanOf(statements), hasExports };
}

/** @param {readonly AnyNode[]} nodes */
const spanOf = (nodes) => ({ start: nodes[0]?.start ?? 0, end: nodes.at(-1)?.end ?? 0 });

/** @param {Scope} scope */
function disposeAtEnd(scope) {
  const begin = 'const $resources = new $Resources();';
  const dispose = scope.isAsync ? 'await $resources.disposeAsync();' : '$resources.dispose();';
  // Exports can't stand in a `try`: a module that has some disposes nothing when it throws.
  if (scope.hasExports) return surround(scope, begin, `;${dispose}`);
  return surround(
    scope,
    `{ ${begin} try { ${scope.first ?? ''}`,
    ` } catch (error) { $resources.fail(error); } finally { ${dispose} } }`,
  );
}

/**
 * @param {{ start: number, end: number, depth: number }} span
 * @param {string} before
 * @param {string} after
 * @returns {Edit[]}
 */
const surround = ({ start, end, depth }, before, after) => [
  { start, end: start, text: before, rank: depth },
  { start: end, end, text: after, rank: -depth },
];

/** @param {string} code @param {readonly Edit[]} edits */
function applyEdits(code, edits) {
  let [result, copied] = ['', 0];
  for (const { start, end, text } of edits.toSorted((a, b) => a.start - b.start || a.rank - b.rank)) {
    result += code.slice(copied, start) + text;
    copied = end;
  }
  return result + code.slice(copied);
}
