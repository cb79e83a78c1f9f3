// The project's own lint rules, as a plugin for oxlint. .oxlintrc.json says which files they apply to.
import { readdirSync } from 'node:fs';
import { posix, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { minimatch } from 'minimatch';
import { findForbiddenImport } from './layers.mjs';
import { GUARDED_LIBRARIES } from './libraries.mjs';

/** @typedef {Parameters<import('oxlint/plugins-dev').RuleTester['run']>[1]} Rule */
/** @typedef {Parameters<NonNullable<Rule['create']>>[0]} Context */
/** @typedef {ReturnType<NonNullable<Rule['create']>>} Visitor */

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** The folders of `src/databases/`, and what else their databases are called. */
const DATABASE_FOLDERS = readdirSync(`${ROOT}src/databases`, { withFileTypes: true })
  .filter((entry) => entry.isDirectory() && entry.name !== 'common')
  .map(({ name }) => name);
const DATABASE_NAME = new RegExp(`^(?:${[...DATABASE_FOLDERS, 'mysql', 'redis', 'mongo'].join('|')})$`, 'i');
const DATABASE_FOLDER = new RegExp(`\\bdatabases/(?:${DATABASE_FOLDERS.join('|')})/`);
const MAY_NAME_A_DATABASE = [
  ...DATABASE_FOLDERS.map((folder) => `src/databases/${folder}/**`),
  // Formats by their first bytes, whoever reads them.
  'src/databases/common/dump-format.ts',
  // Images that the lab builds, by their names.
  'src/lab/{image/recipes,named/stand-ins}.ts',
  // The author of a drill chooses these for one database.
  'src/pipeline/backup/methods/{postgres,mariadb,valkey}/**',
  'src/pipeline/destroy/password.ts',
  'src/pipeline/restore/recoveries/reset-password.ts',
];

/** @param {Context} context */
const fileOf = (context) => relative(ROOT, context.filename);

/** @param {string} file @param {readonly string[]} patterns */
const isIn = (file, patterns) => patterns.some((pattern) => minimatch(file, pattern));

/**
 * Reports each import for which `judge` returns a message.
 * @param {Context} context
 * @param {(source: string, isType: boolean) => string | undefined} judge
 * @returns {Visitor}
 */
function checkImports(context, judge) {
  /** @param {Parameters<NonNullable<Visitor['ImportExpression']>>[0]['source'] | null} node @param {boolean} isType */
  const check = (node, isType) => {
    if (node?.type !== 'Literal') return;
    const message = judge(String(node.value), isType);
    if (message !== undefined) context.report({ node, message });
  };
  return {
    ImportDeclaration: ({ source, importKind }) => check(source, importKind === 'type'),
    ExportNamedDeclaration: ({ source, exportKind }) => check(source, exportKind === 'type'),
    ExportAllDeclaration: ({ source, exportKind }) => check(source, exportKind === 'type'),
    ImportExpression: ({ source }) => check(source, false),
    TSImportType: ({ source }) => check(source, true),
  };
}

/** @type {Record<string, Rule>} */
const rules = {
  layers: {
    create(context) {
      const file = fileOf(context);
      return checkImports(context, (source, isType) =>
        source.startsWith('.')
          ? findForbiddenImport(file, posix.join(posix.dirname(file), source), { isType })
          : undefined,
      );
    },
  },
  'guarded-libraries': {
    create: (context) =>
      checkImports(context, (source) => {
        const places = Object.hasOwn(GUARDED_LIBRARIES, source) ? GUARDED_LIBRARIES[source] : undefined;
        if (!places || isIn(fileOf(context), places)) return undefined;
        return `only ${places.join(', ')} may import ${source}`;
      }),
  },
  'no-spread-literal': {
    create: (context) => ({
      SpreadElement({ parent, argument }) {
        if (parent.type !== 'ObjectExpression' || argument.type !== 'ObjectExpression') return;
        context.report({
          node: argument,
          message: 'Write these properties out: in a spread object, the compiler does not see a wrong one.',
        });
      },
    }),
  },
  'no-database-name': {
    create: (context) => ({
      Literal(node) {
        if (typeof node.value !== 'string') return;
        const isImport = ['ImportDeclaration', 'ImportExpression'].includes(node.parent.type);
        if (!(isImport ? DATABASE_FOLDER : DATABASE_NAME).test(node.value)) return;
        if (isIn(fileOf(context), MAY_NAME_A_DATABASE)) return;
        context.report({
          node,
          message: 'Only its folder knows a database: add what you need to src/databases/database.ts.',
        });
      },
    }),
  },
};

export default { meta: { name: 'swarm-drill' }, rules };
