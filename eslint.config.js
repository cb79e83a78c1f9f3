// Lint rules: typescript-eslint strict, the table of which folder may import which, no circle of files, and who may use which library.
import { readdirSync } from 'node:fs';
import boundaries from 'eslint-plugin-boundaries';
import { createNodeResolver, importX } from 'eslint-plugin-import-x';
import tseslint from 'typescript-eslint';

/** The rooms of `src/own-backup/`, along the way of a backup. Each may import those before it, and what `src/own-backup/` itself may. */
const OWN_BACKUP_ROOMS = [
  'compose',
  'places',
  'drill-file',
  'locate',
  'origins',
  'backed-up',
  'accounting',
  'deploy',
  'copies',
  'restore',
  'runbook',
  'expect',
  'application',
  'production',
  'checks',
  'init',
  'typescript',
].map((name) => `own-backup/${name}`);
const BELOW_OWN_BACKUP = [
  'support',
  'lab',
  'swarm',
  'model',
  'containers',
  'databases',
  'vault',
  'method',
  'check',
  'store',
  'contents',
  'manifest',
  'swarmBackup',
  'drill',
];

/** Every folder below the entry files. */
const ROOMS = [
  ...OWN_BACKUP_ROOMS,
  'support',
  'lab',
  'swarm',
  'model',
  'containers',
  'databases',
  'vault',
  'swarmBackup',
  'method',
  'disaster',
  'recovery',
  'operator',
  'check',
  'store',
  'contents',
  'manifest',
  'drill',
  'ownBackup',
  'report',
  'evidenceFormat',
  'history',
  'evidence',
  'nights',
  'verify',
  'export',
  'vitest',
  'realRestore',
];

/**
 * Each folder, where it is, and what it may import in addition to itself. `types` may be imported as types only.
 * The last two match what no folder above does: the entry files in `src/`.
 */
const LAYERS = {
  support: { at: 'src/support', may: [] },
  loader: { at: 'src/loader', may: [] },
  build: { at: 'src/build', may: ['support', 'loader'] },
  lab: { at: 'src/lab', may: ['support'] },
  swarm: { at: 'src/swarm', may: ['support', 'lab'] },
  model: { at: 'src/model', may: [], types: ['support', 'lab', 'swarm'] },
  containers: { at: 'src/containers', may: ['support', 'lab', 'swarm', 'model'] },
  databases: {
    at: 'src/databases',
    may: ['support', 'lab', 'swarm', 'model', 'containers'],
    types: ['store'],
  },
  vault: { at: 'src/vault', may: ['support', 'lab', 'swarm', 'model'] },
  swarmBackup: { at: 'src/swarm-backup', may: ['support', 'lab', 'swarm', 'model'] },
  method: {
    at: 'src/method',
    may: ['support', 'lab', 'swarm', 'model', 'containers', 'databases', 'vault', 'swarmBackup'],
  },
  disaster: { at: 'src/disaster', may: ['support', 'lab', 'swarm', 'model', 'databases', 'vault'] },
  recovery: { at: 'src/recovery', may: ['support', 'lab', 'swarm', 'model', 'databases', 'vault'] },
  operator: {
    at: 'src/operator',
    may: ['support', 'lab', 'swarm', 'model', 'containers', 'vault', 'method'],
  },
  check: { at: 'src/check', may: ['support', 'lab', 'swarm', 'model', 'vault'] },
  store: { at: 'src/store', may: ['support'] },
  contents: { at: 'src/contents', may: ['support', 'model'] },
  manifest: {
    at: 'src/manifest',
    may: ['support', 'lab', 'swarm', 'model', 'containers', 'databases', 'store'],
  },
  ...Object.fromEntries(
    OWN_BACKUP_ROOMS.map((room, index) => [
      room,
      { at: `src/${room}`, may: [...BELOW_OWN_BACKUP, ...OWN_BACKUP_ROOMS.slice(0, index)] },
    ]),
  ),
  // Includes `job/`, which builds on the drill of a stored backup.
  ownBackup: { at: 'src/own-backup', may: [...BELOW_OWN_BACKUP, ...OWN_BACKUP_ROOMS] },
  drill: {
    at: 'src/drill',
    may: ['support', 'model'],
    types: ['lab', 'swarm', 'vault', 'method', 'disaster', 'recovery', 'check'],
  },
  report: { at: 'src/report', may: ['support', 'model', 'drill'] },
  nights: {
    at: 'src/nights',
    may: ['support', 'lab', 'model', 'contents', 'drill', 'report', 'evidence', 'evidenceFormat', 'history'],
  },
  evidenceFormat: { at: 'src/evidence/format', may: ['support', 'model', 'contents', 'drill', 'report'] },
  history: { at: 'src/history', may: ['support', 'model', 'drill', 'report', 'evidenceFormat'] },
  evidence: {
    at: 'src/evidence',
    may: ['support', 'model', 'contents', 'drill', 'report', 'evidenceFormat', 'history'],
  },
  verify: { at: 'src/evidence/verify', may: ['support', 'model', 'drill', 'report', 'evidenceFormat'] },
  export: {
    at: 'src/evidence/export',
    may: ['support', 'model', 'drill', 'report', 'evidence', 'evidenceFormat', 'history', 'nights', 'verify'],
  },
  vitest: { at: 'src/vitest', may: ['support', 'model', 'drill', 'report'] },
  realRestore: {
    at: 'src/real-restore',
    // Its planner reads the rooms up to `deploy`. It reaches the later ones only through `own-backup/shared-restore.ts`.
    may: [
      ...BELOW_OWN_BACKUP,
      ...OWN_BACKUP_ROOMS.slice(0, OWN_BACKUP_ROOMS.indexOf('own-backup/deploy') + 1),
      'ownBackup',
      'report',
      'history',
    ],
  },
  terminal: { at: 'src/terminal', may: ROOMS },
  runner: { at: 'src/runner', may: [...ROOMS, 'terminal', 'loader', 'build', 'entry'] },
  cli: { at: 'src/cli', may: [...ROOMS, 'terminal', 'runner', 'loader', 'build', 'entry'] },
  // Both import the package by its name, `swarm-drill` and `swarm-drill/workload`, as another project would.
  fixtures: { at: 'fixtures', may: [] },
  drills: { at: 'drills', may: ['fixtures'] },
  entry: { at: 'src', may: ROOMS },
};

/** Libraries that only these places may import; other code calls those places. */
const GUARDED_LIBRARIES = {
  testcontainers: ['src/swarm/node/container.ts', 'bench/**'],
  dockerode: ['src/lab/engine/**', 'test/**'],
  execa: ['src/support/program/command.ts', 'test/**'],
  '@clack/prompts': ['src/terminal/ask.ts'],
  'markdown-it': ['src/own-backup/**'],
  mustache: ['src/report/html.ts'],
  '@xmldom/xmldom': ['test/**'],
  pg: ['fixtures/ledger/**', 'src/databases/**'],
  'tar-stream': [
    'src/own-backup/**',
    'src/store/**',
    'src/store/archives/**',
    'src/method/**',
    'src/containers/**',
    'src/databases/**',
    'src/vault/**',
    'src/swarm-backup/**',
    'test/**',
    'src/lab/tool-container.ts',
    'src/lab/image/images.ts',
    'src/lab/named/{archive,save}.ts',
    'src/manifest/record/files/archive-reader.ts',
    'src/support/program/tar-entries.ts',
  ],
  'age-encryption': [
    'src/method/**',
    'src/store/archives/**',
    'src/vault/**',
    'src/swarm-backup/**',
    'src/check/**',
    'bench/**',
    'test/**',
  ],
  '@noble/ciphers/salsa.js': ['src/swarm-backup/{autolock,raft}/**', 'test/**'],
  '@bufbuild/protobuf/wire': ['src/swarm-backup/{autolock,raft}/**', 'test/**'],
  commander: ['src/cli/**', 'src/terminal/**'],
  'cli-table3': ['src/terminal/**'],
  'log-update': ['src/terminal/**'],
  picocolors: ['src/terminal/palette.ts'],
  'ci-info': ['src/terminal/audience.ts'],
  nodemailer: ['src/nights/notify/mail.ts'],
  yaml: ['src/support/yaml.ts', 'src/support/yaml-limits.ts', 'test/**'],
  canonicalize: ['src/evidence/format/json.ts', 'test/**'],
  '@sigstore/bundle': ['test/**'],
  'axe-core': ['test/pages/**'],
  'puppeteer-core': ['test/support/browser.ts', 'test/pages/**'],
  pkijs: ['src/evidence/authority.ts', 'src/evidence/format/token.ts', 'test/**'],
  asn1js: ['src/evidence/authority.ts', 'src/evidence/format/token.ts', 'test/**'],
};

const SPREAD_OBJECT = {
  selector: 'ObjectExpression > SpreadElement > ObjectExpression',
  message: 'Write these properties out: in a spread object, the compiler does not see a wrong one.',
};

/** The folders of `src/databases/`, and what else their databases are called. */
const DATABASE_FOLDERS = readdirSync(new URL('src/databases', import.meta.url), { withFileTypes: true })
  .filter((entry) => entry.isDirectory() && entry.name !== 'common')
  .map(({ name }) => name);
const DATABASE_NAMES = [...DATABASE_FOLDERS, 'mysql', 'redis', 'mongo'].join('|');
const ASK_THE_DATABASE = 'Only its folder knows a database: add what you need to src/databases/database.ts.';
const NAME_OF_DATABASE = { selector: `Literal[value=/^(?:${DATABASE_NAMES})$/i]`, message: ASK_THE_DATABASE };
const FOLDER_OF_DATABASE = {
  selector: `:matches(ImportDeclaration, ImportExpression) > Literal[value=/\\bdatabases\\u002F(?:${DATABASE_FOLDERS.join('|')})\\u002F/]`,
  message: ASK_THE_DATABASE,
};

const isPart = (type) => ({ element: { type } });
// One policy for each folder: the plugin tries every policy on every import.
const importRules = Object.entries(LAYERS).map(([from, { may, types = [] }]) => ({
  from: isPart(from),
  allow: [
    { to: isPart([from, ...may]) },
    ...(types.length > 0 ? [{ to: isPart(types), dependency: { kind: 'type' } }] : []),
  ],
}));

const guardRule = (names) => [
  'error',
  {
    paths: names.map((name) => ({
      name,
      message: `only ${GUARDED_LIBRARIES[name].join(', ')} may import ${name}`,
    })),
  },
];
const guarded = Object.keys(GUARDED_LIBRARIES);
const guardedPlaces = new Set(Object.values(GUARDED_LIBRARIES).flat());

export default tseslint.config(
  { ignores: ['node_modules/', 'dist/', '.install-*/', 'reports/', 'docs/'] },
  {
    files: ['**/*.ts'],
    extends: [tseslint.configs.strictTypeChecked],
    languageOptions: {
      parserOptions: { project: './tsconfig.json', tsconfigRootDir: import.meta.dirname },
    },
    rules: {
      // What Docker answers comes typed as `any` or too narrowly, and is narrowed in place.
      '@typescript-eslint/no-unsafe-assignment': 'off',
      '@typescript-eslint/no-unsafe-argument': 'off',
      '@typescript-eslint/no-unsafe-type-assertion': 'off',
      '@typescript-eslint/no-unsafe-class-instance-assignment': 'off',
      '@typescript-eslint/no-unnecessary-condition': 'off',
      '@typescript-eslint/use-unknown-in-catch-callback-variable': 'off',
      '@typescript-eslint/no-misused-spread': ['error', { allow: ['string'] }],
      // Numbers in messages are meant.
      '@typescript-eslint/restrict-template-expressions': ['error', { allowNumber: true, allowNever: true }],
      // `process.env['NAME']` is what noPropertyAccessFromIndexSignature asks for.
      '@typescript-eslint/dot-notation': 'off',
      // An async function may have nothing to wait for when its type asks for a promise.
      '@typescript-eslint/require-await': 'off',
      // `(chunk) => (text += chunk)` is short for what it says.
      '@typescript-eslint/no-confusing-void-expression': 'off',
      '@typescript-eslint/no-empty-function': 'off',
      '@typescript-eslint/consistent-type-imports': ['error', { fixStyle: 'inline-type-imports' }],
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
    },
  },
  {
    // What must not compile: its types are wrong on purpose.
    files: ['test/types/**'],
    extends: [tseslint.configs.disableTypeChecked],
  },
  {
    files: ['**/*.{ts,js,mjs}'],
    rules: { 'no-restricted-imports': guardRule(guarded), 'no-restricted-syntax': ['error', SPREAD_OBJECT] },
  },
  {
    files: ['src/**/*.ts'],
    ignores: [
      `src/databases/{${DATABASE_FOLDERS.join(',')}}/**`,
      // Formats by their first bytes, whoever reads them.
      'src/databases/common/dump-format.ts',
      // Images that the lab builds, by their names.
      'src/lab/{image/recipes,named/stand-ins}.ts',
      // The author of a drill chooses these for one database.
      'src/method/{postgres,mariadb,valkey}/**',
      'src/{disaster/password,recovery/reset-password}.ts',
    ],
    rules: { 'no-restricted-syntax': ['error', SPREAD_OBJECT, NAME_OF_DATABASE, FOLDER_OF_DATABASE] },
  },
  ...[...guardedPlaces].map((place) => ({
    files: [place],
    rules: {
      'no-restricted-imports': guardRule(guarded.filter((name) => !GUARDED_LIBRARIES[name].includes(place))),
    },
  })),
  {
    files: ['test/**/*.ts'],
    ignores: ['test/support/needs.ts'],
    rules: {
      'no-restricted-properties': [
        'error',
        ...['skip', 'skipIf', 'runIf', 'todo'].map((property) => ({
          property,
          message: 'A skipped test has to say what it lacks: use test/support/needs.ts.',
        })),
      ],
    },
  },
  {
    // Node.js 20 lacks these. `npm run types` finds the rest of what it lacks.
    files: ['**/*.ts'],
    rules: {
      'no-restricted-globals': [
        'error',
        ...['AsyncDisposableStack', 'DisposableStack', 'SuppressedError'].map((name) => ({
          name,
          message: 'see src/support/backports/backports.ts',
        })),
      ],
    },
  },
  {
    // The file of `swarm bundle` runs on Node.js 20.9.
    files: ['src/**/*.ts'],
    rules: {
      'no-restricted-properties': [
        'error',
        { object: 'URL', property: 'parse', message: 'see src/support/backports/backports.ts' },
      ],
    },
  },
  {
    files: ['src/**/*.{ts,mjs}'],
    plugins: { 'import-x': importX },
    settings: {
      'import-x/extensions': ['.ts', '.mjs'],
      'import-x/parsers': { '@typescript-eslint/parser': ['.ts'] },
      'import-x/resolver-next': [createNodeResolver({ extensions: ['.ts', '.mjs'] })],
    },
    // Also where only types are imported: whoever reads one file of a circle has to read all.
    rules: { 'import-x/no-cycle': ['error', { includeTypes: true, ignoreExternal: true }] },
  },
  {
    files: ['{src,fixtures,drills}/**/*.{ts,mjs}'],
    plugins: { boundaries },
    settings: {
      // The first that matches counts, so a folder stands before the one that it is in.
      'boundaries/elements': Object.entries(LAYERS)
        .toSorted(([, one], [, other]) => other.at.length - one.at.length)
        .map(([type, { at }]) => ({ type, pattern: at })),
      'import/resolver': { node: { extensions: ['.ts', '.mjs', '.js'] } },
    },
    rules: {
      'boundaries/dependencies': [
        'error',
        {
          default: 'disallow',
          policies: [{ allow: { to: { module: { origin: ['external', 'core'] } } } }, ...importRules],
        },
      ],
    },
  },
);
