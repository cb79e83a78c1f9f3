// Finds the first part of a drill that an edit affects.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import * as ts from 'typescript/ast';
import { API } from 'typescript/sync';
import type { Drill } from '../../drill/plan.ts';
import { type Part, PARTS } from '../../drill/parts.ts';
import { sha256 } from '../../support/sha256.ts';
import { readYaml } from '../../support/yaml.ts';
import { decodeLoosely } from '../../support/decode-text.ts';

/** For each part, a text that changes whenever its behaviour may change. */
export type Sources = Readonly<Record<Part, string>>;

/** The first part that each field of a plan affects. Any other field affects the lab. */
const PART_OF: Readonly<Record<string, Part>> = {
  restore: 'recovery',
  runbook: 'recovery',
  from: 'recovery',
  rto: 'recovery',
  rpo: 'recovery',
  firstResponseLimit: 'recovery',
  verify: 'checks',
  recoveryPoint: 'checks',
  objectives: 'checks',
  failure: 'checks',
  title: 'checks',
  tags: 'checks',
  // Of a drill of a stored backup.
  expect: 'checks',
  tests: 'checks',
};

/** Returns the first part whose sources have changed; undefined if none has. */
export const firstChanged = (before: Sources, now: Sources): Part | undefined =>
  PARTS.find((part) => before[part] !== now[part]);

/** @param files all files of the drill, its own among them; optional ones, such as `.env`, may be missing */
export async function readSources({ file, plan }: Drill, files: readonly string[]): Promise<Sources> {
  const texts = new Map(
    await Promise.all(
      files.filter(existsSync).map(async (one) => [one, decodeLoosely(await readFile(one))] as const),
    ),
  );
  const own = texts.get(file) ?? '';
  const isModule = (path: string): boolean => /\.[cm]?[jt]s$/i.test(path);
  const fields = isModule(file) ? splitModule(file, texts) : splitDefinition(own);
  // A file that is not a module is either the runbook, or an input of the deployment.
  const [runbook, others] = [true, false].map((isRunbook) =>
    [...texts].filter(
      ([path]) => path !== file && !isModule(path) && (path === plan.runbook?.file) === isRunbook,
    ),
  );
  const recovery = sha256(JSON.stringify([fields.recovery, runbook]));
  // With a backup job, `from` and `restore` also decide where it writes, and what the baseline covers.
  const lab = sha256(JSON.stringify([fields.lab, others, plan.kind === 'backup-job' && recovery]));
  return { ...fields, lab, recovery };
}

function splitDefinition(text: string): Sources {
  const fields = Object.entries((readYaml(text, { name: '', hint: '' }).value as object | undefined) ?? {});
  const of = (part: Part): string =>
    JSON.stringify(fields.filter(([name]) => (PART_OF[name] ?? 'lab') === part));
  return { lab: of('lab'), recovery: of('recovery'), checks: of('checks') };
}

/** Code outside of the plan counts as a source of each part that uses it. */
function splitModule(file: string, texts: ReadonlyMap<string, string>): Sources {
  using api = new API();
  const source = parse(api, file, texts.get(file) ?? '');
  // The printer leaves out comments and normalizes spaces. It also normalizes escapes, which a template's tag can see.
  const print = (node: ts.Node): string[] => [
    api.printer.printNode(node),
    ...nodesIn(node)
      .filter(ts.isTaggedTemplateExpression)
      .map(({ template }) => template.getText()),
  ];
  const declared = new Map<string, ts.Node | string>();
  const parts: Record<Part, string[]> = { lab: [], recovery: [], checks: [] };
  for (const statement of source.statements) {
    const names = namesDeclaredBy(statement);
    const text = ts.isImportDeclaration(statement) ? describeImport(api, file, statement, texts) : undefined;
    for (const name of names) declared.set(name, text ?? statement);
    if (names.length === 0 && !ts.isExportAssignment(statement)) parts.lab.push(...print(statement));
  }
  const collect = (node: ts.Node, into: string[], seen = new Set<string>()): void => {
    into.push(...print(node));
    for (const name of namesUsedBy(node)) {
      const used = declared.get(name);
      if (used === undefined || seen.has(name)) continue;
      seen.add(name);
      if (typeof used === 'string') into.push(used);
      else collect(used, into, seen);
    }
  };
  const plans = findPlans(source, declared);
  for (const plan of plans)
    for (const property of plan.properties) {
      const name =
        !ts.isSpreadAssignment(property) && ts.isIdentifier(property.name) ? property.name.text : '';
      collect(property, parts[PART_OF[name] ?? 'lab']);
    }
  if (plans.length === 0) parts.lab.push(...texts.values());
  return {
    lab: sha256(JSON.stringify(parts.lab)),
    recovery: sha256(JSON.stringify(parts.recovery)),
    checks: sha256(JSON.stringify(parts.checks)),
  };
}

const parse = (api: API, file: string, text: string): ts.SourceFile =>
  api.createSourceFile(file, text, { scriptKind: ts.ScriptKind.TS }).sourceFile;

/** The plan is the last argument of `drill(…)` or `backupDrill(…)`, or a constant that is named there. */
function findPlans(
  source: ts.SourceFile,
  declared: ReadonlyMap<string, ts.Node | string>,
): ts.ObjectLiteralExpression[] {
  return nodesIn(source).flatMap((node) => {
    if (!ts.isCallExpression(node) || !/^(?:drill|backupDrill)$/.test(node.expression.getText())) return [];
    const plan = node.arguments.at(-1);
    const named = plan && ts.isIdentifier(plan) ? declared.get(plan.text) : undefined;
    const found = named && typeof named !== 'string' ? findLiteral(named) : plan;
    return found && ts.isObjectLiteralExpression(found) ? [found] : [];
  });
}

function findLiteral(statement: ts.Node): ts.Expression | undefined {
  return ts.isVariableStatement(statement)
    ? statement.declarationList.declarations.find(({ initializer }) => initializer)?.initializer
    : undefined;
}

function namesDeclaredBy(statement: ts.Statement): string[] {
  if (ts.isVariableStatement(statement))
    return statement.declarationList.declarations.flatMap(({ name }) => namesUsedBy(name));
  if (ts.isImportDeclaration(statement))
    return statement.importClause ? namesUsedBy(statement.importClause) : [];
  const { name } = statement as { readonly name?: ts.Node };
  return name && ts.isIdentifier(name) ? [name.text] : [];
}

const namesUsedBy = (node: ts.Node): string[] =>
  nodesIn(node)
    .filter(ts.isIdentifier)
    .map(({ text }) => text);

/** Returns the node and all its descendants. */
const nodesIn = (node: ts.Node): ts.Node[] => [node, ...[...node.childrenIter()].flatMap(nodesIn)];

/** Returns the texts of a module of the project and of all that it imports; of a package, its name. */
function describeImport(
  api: API,
  from: string,
  { moduleSpecifier }: ts.ImportDeclaration,
  texts: ReadonlyMap<string, string>,
  seen = new Set<string>(),
): string {
  const name = (moduleSpecifier as ts.StringLiteral).text;
  const file = resolve(dirname(from), name);
  const text = texts.get(file);
  if (text === undefined || seen.has(file)) return name;
  seen.add(file);
  const further = parse(api, file, text).statements.filter(ts.isImportDeclaration);
  return [text, ...further.map((one) => describeImport(api, file, one, texts, seen))].join('\n');
}
