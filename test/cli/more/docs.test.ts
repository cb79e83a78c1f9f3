// The code in the documentation: every TypeScript snippet that names its file compiles against the public entries.
import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { SyntaxKind } from 'typescript/ast';
import { createFileSystemLayer } from 'typescript/fs';
import { API, type Program, type Symbol, SymbolFlags } from 'typescript/sync';
import { afterAll, expect, test } from 'vitest';
import { snippetsOf, typeSnippet } from '../../support/manual/snippets.ts';

const ROOT = join(import.meta.dirname, '../../..');
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
/** The pages with TypeScript, in the order in which a reader types it: later ones change the files of earlier ones. */
const TYPED = [
  'docs/guides/6-your-own-scenario.md',
  'docs/reference/typescript.md',
  'docs/reference/disasters.md',
];

const api = new API();
afterAll(() => api.close());
const { options } = api.parseConfigFile(join(ROOT, 'tsconfig.json'));

/** Returns a program of `paths`, with the snippets in place of the files on disk. */
function createProgram(paths: string[], snippets: ReadonlyMap<string, string> = new Map()): Program {
  const { operation } = api.createSnapshot({
    fileSystem: createFileSystemLayer([...snippets]),
    createPrograms: [{ rootFiles: paths, compilerOptions: options }],
  });
  return operation.createdPrograms[0];
}

const errorsIn = (path: string, snippets: ReadonlyMap<string, string>): string[] =>
  errorsOf(createProgram([path], snippets), path);

const errorsOf = (program: Program, path: string): string[] =>
  [...program.getSyntacticDiagnostics(path), ...program.getSemanticDiagnostics(path)].map(({ text }) => text);

test('the TypeScript of the pages compiles against the public entries', { timeout: 120_000 }, () => {
  const files = new Map<string, string>();
  const snippets = TYPED.flatMap((page) => snippetsOf(read(page)));
  // The files after each snippet have a folder of their own, so that one program checks them all.
  const at = (step: number, path: string): string => join(ROOT, `step-${step}`, path);
  const all = new Map<string, string>();
  for (const [step, snippet] of snippets.entries()) {
    files.set(snippet.path, typeSnippet(files, snippet));
    for (const [path, code] of files) all.set(at(step, path), code);
  }
  const program = createProgram(
    snippets.map(({ path }, step) => at(step, path)),
    all,
  );
  for (const [step, { path, place }] of snippets.entries()) {
    // What stands above the drill is used by the next snippet.
    const isOpen = (error: string): boolean =>
      place !== undefined && error.includes('is declared but its value is never read');
    const errors = errorsOf(program, at(step, path)).filter((error) => !isOpen(error));
    expect(errors, all.get(at(step, path))).toEqual([]);
  }
  expect(snippets.length).toBeGreaterThan(5);
});

/** What the calls in the tables of the reference use. */
const AROUND_CALLS = `
import { disasters, operator, recoveries, seconds, stack, type DeployedStacks, type Kept } from 'swarm-drill';
import type { DrilledApp, Inventory, Site, StackData, Swarm } from 'swarm-drill';
import type { Volume } from 'swarm-drill/workload';
declare const swarm: Swarm, survivors: Swarm, site: Site, volume: Volume, uploads: Kept<Volume, void>;
declare const authority: disasters.CertificateAuthority, sources: recoveries.DeclaredSources<unknown>;
declare const { volumes, databases }: Required<StackData>, loses: [], strict: boolean, isRebuilt: boolean, command: string;
declare const lastWrites: () => Promise<void>;
declare const run: string, place: { '/srv/uploads': typeof uploads }, app: DeployedStacks & Omit<DrilledApp, keyof DeployedStacks>;
declare const baseline: Awaited<ReturnType<typeof app.contents>> & { readonly inventory: Inventory };
const shop = await stack({ shop: '../deploy/shop.yml' });
`;

test('the calls in the tables of the reference compile', { timeout: 120_000 }, () => {
  const cells = TYPED.flatMap((page) =>
    [...read(page).matchAll(/^\| (`.*?`) \|/gm)].map(([, cell = '']) => cell),
  );
  const calls = cells.flatMap((cell) => [...cell.matchAll(/`([^`]+\))`/g)].map(([, call = '']) => call));
  const names = calls.flatMap((call) => /^\w+(?=\()/.exec(call) ?? []);
  const given = `const { ${[...new Set(names)].join(', ')} } = { ...disasters, ...recoveries, ...operator };\n`;
  const code = `${AROUND_CALLS}${given}${calls.map((call) => `await ${call};\n`).join('')}`;
  expect(
    errorsIn(join(ROOT, 'drills/calls.ts'), new Map([[join(ROOT, 'drills/calls.ts'), code]])),
    code,
  ).toEqual([]);
  expect(names.length).toBeGreaterThan(40);
});

test('the shop of the guide is a drill that runs every night', () => {
  const page = read('docs/guides/6-your-own-scenario.md');
  const first = snippetsOf(page).find(({ path }) => path === 'drills/shop.drill.ts');
  const [, nightly] = read('drills/shop.drill.ts').split(/^\/\/.*\n/);
  expect(first).toEqual({
    path: 'drills/shop.drill.ts',
    place: undefined,
    code: nightly?.replace('../fixtures/shop/', '../deploy/'),
  });
  expect(page).toContain(`\`\`\`yaml\n# deploy/shop.yml\n${read('fixtures/shop/shop.yml')}\`\`\``);
});

test('a snippet with a wrong type does not compile', { timeout: 120_000 }, () => {
  const path = join(ROOT, 'drills/wrong.drill.ts');
  const code = `import { seconds } from 'swarm-drill';\nexport const wrong: string = seconds(1);\n`;
  expect(errorsIn(path, new Map([[path, code]]))).toEqual([
    "Type 'Seconds' is not assignable to type 'string'.",
  ]);
});

/** Names of what an entry exports, a namespace's members among them, that have no comment. */
function undocumentedIn(entry: string): string[] {
  const path = join(ROOT, entry);
  const program = createProgram([path]);
  const { checker } = program.getProject();
  const exportsOf = (symbol: Symbol | undefined) =>
    symbol === undefined
      ? []
      : checker.getExportsOfModule(symbol).map((exported) => ({
          name: exported.name,
          target: exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported,
        }));
  const source = program.getSourceFile(path);
  return exportsOf(source && checker.getSymbolAtLocation(source))
    .flatMap(({ name, target }) =>
      target.declarations.some(({ kind }) => kind === SyntaxKind.SourceFile)
        ? exportsOf(target).map((member) => ({ ...member, name: `${name}.${member.name}` }))
        : [{ name, target }],
    )
    .filter(({ target }) => target.getDocumentationComment(checker).length === 0)
    .map(({ name }) => name);
}

test('every public member has a comment', { timeout: 120_000 }, () => {
  expect(undocumentedIn('src/index.ts')).toEqual([]);
  expect(undocumentedIn('src/workload.ts')).toEqual([]);
});

test('the reference names every export of swarm-drill/workload', () => {
  const page = read('docs/reference/workload.md');
  const names = [...read('src/workload.ts').matchAll(/^export (?:type )?\{([^}]*)\}/gm)].flatMap(
    ([, list = '']) => list.match(/\w+(?=\s*(?:,|$))/g) ?? [],
  );
  expect(names.length).toBeGreaterThan(60);
  expect(names.filter((name) => !new RegExp(`\`${name}[\`(]`).test(page))).toEqual([]);
});

const pages = globSync(['*.md', 'docs/**/*.md', 'drills/*.md', 'fixtures/*/README.md'], { cwd: ROOT });

/** Anchors of a page's headings, as GitHub makes them. */
const anchorsOf = (page: string): string[] =>
  [...read(page).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}_ -]/gu, '')
      .replaceAll(' ', '-'),
  );

test.for(pages)('every link of %s leads to a file and a heading that exist', (page) => {
  const links = [...read(page).matchAll(/\]\(([^)\s]+)\)/g)].map(([, link = '']) => link);
  const broken = links
    .filter((link) => !/^https?:/.test(link))
    .filter((link) => {
      const [path = '', anchor] = link.split('#');
      const target = path === '' ? page : join(dirname(page), path);
      if (!existsSync(join(ROOT, target))) return true;
      return anchor !== undefined && !anchorsOf(target).includes(anchor);
    });
  expect(broken).toEqual([]);
});

test('every link in the package leads to a file that the package contains', () => {
  const { files } = JSON.parse(read('package.json')) as { files: string[] };
  const packed = globSync(['README.md', 'LICENSE', ...files.flatMap((one) => [one, `${one}/**`])], {
    cwd: ROOT,
  });
  const dead = pages
    .filter((page) => packed.includes(page))
    .flatMap((page) =>
      [...read(page).matchAll(/\]\((?!https?:)([^)\s#]+)/g)].map(([, link = '']) =>
        join(dirname(page), link),
      ),
    )
    .filter((target) => !packed.includes(target));
  expect(dead).toEqual([]);
});

test('every page that the source code names exists, and has the section that is named with it', () => {
  const sources = globSync('src/**/*', { cwd: ROOT }).filter((path) => statSync(join(ROOT, path)).isFile());
  const named = sources.flatMap((source) =>
    [...read(source).matchAll(/(?:"([^"\n]+)" in )?(?<![\w./-])(docs\/[\w/-]+\.md|CHANGELOG\.md)/g)].map(
      ([, section, page = '']) => ({ source, section, page }),
    ),
  );
  const dead = named.filter(
    ({ section, page }) =>
      !pages.includes(page) ||
      (section !== undefined &&
        ![`# ${section}\n`, `**${section}**`].some((title) => read(page).includes(title))),
  );
  expect(named.length).toBeGreaterThan(40);
  expect(dead).toEqual([]);
});
