// The TypeScript in the pages of the manual, as a reader types it: whole files, and changes of them.
import * as ts from 'typescript/ast';
import { API } from 'typescript/sync';

/** Of which drill a reader makes a copy, if a page changes a file that is not there yet. */
const FIRST_DRILL = 'drills/shop.drill.ts';

export interface Snippet {
  /** In the project, e.g. `drills/shop.drill.ts`. */
  readonly path: string;
  /** Where it belongs, if it is not the whole file. */
  readonly place: 'above the drill' | 'in the drill' | undefined;
  readonly code: string;
}

/** Returns the TypeScript of a page. Each snippet begins with a comment: `// <path>`, or `// <path>, in the drill`. */
export const snippetsOf = (page: string): Snippet[] =>
  [...page.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, text = '']) => {
    const [head, path, place] = /^\/\/ (\S+\.ts)(?:, (above the drill|in the drill))?\n/.exec(text) ?? [];
    if (head === undefined || path === undefined)
      throw new Error(`a snippet does not begin with its path:\n${text}`);
    return { path, place: place as Snippet['place'], code: text.slice(head.length) };
  });

/** Returns the file after the reader has typed the snippet. @param files what the reader has so far, by path */
export function typeSnippet(files: ReadonlyMap<string, string>, { path, place, code }: Snippet): string {
  if (place === undefined) return code;
  const text = files.get(path) ?? files.get(FIRST_DRILL);
  if (text === undefined) throw new Error(`${path}: there is nothing to change`);
  using api = new API();
  return place === 'above the drill' ? addStatements(api, text, code) : setFields(api, text, code);
}

const parse = (api: API, text: string): ts.SourceFile => api.createSourceFile('drill.ts', text).sourceFile;

/** Adds the code above the drill. A constant of the same name is replaced. */
function addStatements(api: API, text: string, code: string): string {
  const names = parse(api, code).statements.flatMap(namesOf);
  const source = parse(api, text);
  const old = source.statements.filter((one) => namesOf(one).some((name) => names.includes(name)));
  const at = old[0] ?? source.statements.find(ts.isExportAssignment);
  if (!at) throw new Error(`there is no drill in:\n${text}`);
  return `${text.slice(0, at.getStart())}${code}\n${text.slice(old[0] ? at.end : at.getStart())}`;
}

const namesOf = (statement: ts.Statement): string[] =>
  ts.isVariableStatement(statement)
    ? statement.declarationList.declarations.map(({ name }) => name.getText())
    : [];

/** Sets fields of the drill: those that it has are replaced. */
function setFields(api: API, text: string, code: string): string {
  const fields = fieldsOf(parse(api, `drill('', {\n${code}});`));
  return [...fields].reduce((changed, [name, field]) => {
    const present = fieldsOf(parse(api, changed));
    const old = present.get(name) ?? [...present.values()].at(-1);
    if (!old) throw new Error(`there is no drill in:\n${changed}`);
    const from = present.has(name) ? old.getStart() : old.end;
    return `${changed.slice(0, from)}${present.has(name) ? '' : ',\n  '}${field.getText()}${changed.slice(old.end)}`;
  }, text);
}

/** The fields of the object that `drill(…)` or `backupDrill(…)` gets. */
function fieldsOf(source: ts.SourceFile): Map<string, ts.ObjectLiteralElementLike> {
  const fields = new Map<string, ts.ObjectLiteralElementLike>();
  const visit = (node: ts.Node): void => {
    const plan =
      ts.isCallExpression(node) &&
      /^(?:drill|backupDrill)$/.test(node.expression.getText()) &&
      node.arguments.at(-1);
    if (plan && ts.isObjectLiteralExpression(plan))
      for (const field of plan.properties)
        fields.set(ts.isSpreadAssignment(field) ? '' : field.name.getText(), field);
    else node.forEachChild(visit);
  };
  visit(source);
  return fields;
}
