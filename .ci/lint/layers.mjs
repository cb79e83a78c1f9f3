// Which folder may import which. A layer is a folder of `src/` without the layers inside it.

const BASICS = ['support', 'lab', 'lab/swarm', 'model'];
const METHODS = 'pipeline/backup/methods';
const BASELINE = 'pipeline/verify/baseline';
const TRENDS = 'pipeline/verify/trends';
const MANIFEST = 'pipeline/verify/production/manifest';
const FORMATS = 'pipeline/verify/application/formats';
const REPORT = 'pipeline/report';
const EVIDENCE_FORMAT = 'records/evidence/format';
const OLDER_RUNS = 'records/older-runs';

/** What knows neither compose files nor drill files. */
const TOOLS = [...BASICS, 'lab/containers', 'lab/vault', 'databases', 'sources', 'swarm-backup', 'drill'];
const PROJECT = ['project/compose', 'project/mounts', 'project/sidecars', 'project/drill-file'];
const LOCATE = ['', '/origins', '/backed-up', '/accounting'].map((folder) => `pipeline/locate${folder}`);

/** The steps that work on a user's project. Each may import those before it. */
const STEPS = [
  ...LOCATE,
  'pipeline/deploy',
  'pipeline/locate/copies',
  'pipeline/scripts',
  'pipeline/restore',
  'pipeline/restore/runbook/servers',
  'pipeline/backup/storage',
  'pipeline/backup/job',
  'pipeline/restore/runbook',
  'pipeline/verify/expect',
  'pipeline/verify/application',
  'pipeline/verify/production',
  'pipeline/verify/checks',
  'pipeline/verify/baseline/stack',
  'pipeline/verify/baseline/job',
  'pipeline/deploy/app',
  'pipeline/seed',
  'pipeline/plan',
];
const BELOW_STEPS = [...TOOLS, ...PROJECT, METHODS, BASELINE, TRENDS, MANIFEST, FORMATS];
const BELOW_RESTORER = [...BELOW_STEPS, ...STEPS];
const BELOW_KINDS = [...BELOW_RESTORER, 'restorer'];
const KINDS = ['stored-backup', 'backup-job', 'scenario'].map((kind) => `drill-kinds/${kind}`);
const BELOW_REPORT = ['support', 'model', 'drill'];
const BELOW_RECORDS = [...BELOW_REPORT, REPORT, OLDER_RUNS];

/**
 * What a layer may import in addition to itself. `types` may be imported as types only.
 * @typedef {{ readonly may: readonly string[], readonly types?: readonly string[] }} Layer
 */

/** @param {readonly string[]} order @param {readonly string[]} below @returns {Record<string, Layer>} */
const inOrder = (order, below) =>
  Object.fromEntries(order.map((layer, index) => [layer, { may: [...below, ...order.slice(0, index)] }]));

/** @type {Record<string, Layer>} */
const LIBRARY = {
  support: { may: [] },
  lab: { may: ['support'] },
  'lab/swarm': { may: ['support', 'lab'] },
  model: { may: [], types: BASICS },
  'lab/containers': { may: BASICS },
  'lab/vault': { may: BASICS },
  sources: { may: ['support'], types: ['model'] },
  databases: { may: [...BASICS, 'lab/containers'], types: ['sources'] },
  'swarm-backup': { may: BASICS },
  drill: { may: ['support', 'model'], types: ['lab', 'lab/swarm', 'lab/vault'] },
  ...inOrder(PROJECT, TOOLS),

  // A TypeScript drill combines these freely, so they don't import each other.
  [METHODS]: { may: [...BASICS, 'lab/containers', 'databases', 'lab/vault', 'swarm-backup'] },
  'pipeline/destroy': { may: [...BASICS, 'databases', 'lab/vault'] },
  'pipeline/restore/recoveries': { may: [...BASICS, 'databases', 'lab/vault'] },
  [BASELINE]: { may: [...BASICS, 'databases', 'lab/vault'] },
  'drill-kinds/scenario/operator': { may: [...BASICS, 'lab/containers', 'lab/vault'] },

  [TRENDS]: { may: ['support', 'model'] },
  [MANIFEST]: { may: ['support', 'model'] },
  [FORMATS]: { may: [...BASICS, 'lab/containers'] },
  [REPORT]: { may: BELOW_REPORT },
  [OLDER_RUNS]: { may: [...BELOW_REPORT, REPORT], types: [EVIDENCE_FORMAT] },
  ...inOrder(STEPS, BELOW_STEPS),
  restorer: { may: BELOW_RESTORER },

  // No kind of drill imports another. What two of them share belongs in `pipeline/`.
  'drill-kinds/stored-backup': { may: BELOW_KINDS },
  'drill-kinds/backup-job': { may: [...BELOW_KINDS, 'pipeline/destroy', 'pipeline/restore/recoveries'] },
  'drill-kinds/scenario': { may: BELOW_KINDS },
  'drill-kinds': { may: [...BELOW_KINDS, ...KINDS] },

  [EVIDENCE_FORMAT]: { may: [...BELOW_RECORDS, TRENDS] },
  'records/history': { may: [...BELOW_RECORDS, EVIDENCE_FORMAT] },
  'records/evidence': { may: [...BELOW_RECORDS, TRENDS, EVIDENCE_FORMAT, 'records/history'] },
  // The verifier shares only the file formats with the code that writes evidence.
  'records/evidence/verify': { may: [...BELOW_RECORDS, EVIDENCE_FORMAT] },
  'records/nights': {
    may: [...BELOW_RECORDS, 'lab', TRENDS, EVIDENCE_FORMAT, 'records/history', 'records/evidence'],
  },
  'records/evidence/export': {
    may: [
      ...BELOW_RECORDS,
      ...['evidence', 'evidence/format', 'evidence/verify', 'history', 'nights'].map(
        (one) => `records/${one}`,
      ),
    ],
  },
  // `clean --published` rewrites stored runs, and only the command line calls it.
  'operations/clean-published': {
    may: [...BELOW_RECORDS, EVIDENCE_FORMAT, 'records/history', 'records/evidence'],
  },
  vitest: { may: BELOW_RECORDS },

  'operations/manifest': { may: [...BASICS, 'lab/containers', 'databases', 'sources', MANIFEST] },
  'operations/init': { may: [...BELOW_STEPS, ...STEPS.slice(0, STEPS.indexOf('pipeline/verify/checks'))] },
  'operations/restore': { may: [...BELOW_KINDS, 'drill-kinds/stored-backup', REPORT, 'records/history'] },
  'operations/plan': { may: [...BELOW_KINDS, ...KINDS, REPORT, 'records/history', 'records/nights'] },
};
/** They know what earlier releases stored. Each may import those before it, and every layer above them may import all. */
const STORED = ['formats', 'formats/journal', 'formats/runs'];
const BELOW_STORED = ['support', 'model'];
const ALL = [...Object.keys(LIBRARY), ...STORED];
/** The files of the public API, directly in `src/`. */
const API = '.';

/** @type {Record<string, Layer>} */
const LAYERS = {
  ...Object.fromEntries(
    Object.entries(LIBRARY).map(([name, layer]) => [
      name,
      BELOW_STORED.includes(name) ? layer : { ...layer, may: [...layer.may, ...STORED] },
    ]),
  ),
  // They return today's types, wherever those are defined, and import nothing else from above.
  ...Object.fromEntries(
    Object.entries(inOrder(STORED, BELOW_STORED)).map(([name, layer]) => [
      name,
      { ...layer, types: Object.keys(LIBRARY) },
    ]),
  ),
  [API]: { may: ALL },
  terminal: { may: ALL },
  runner: { may: [...ALL, API, 'terminal'] },
  cli: { may: [...ALL, API, 'terminal', 'runner'] },
  // Both import the package by its name, `swarm-drill` and `swarm-drill/workload`, as another project would.
  '../fixtures': { may: [] },
  '../drills': { may: ['../fixtures'] },
};

/** Returns the innermost layer that has the file; a folder that is in no layer stands for itself. @param {string} file */
function layerOf(file) {
  const path = file.startsWith('src/') ? file.slice('src/'.length) : `../${file}`;
  const names = path.split('/');
  const layer = names.map((_, index) => names.slice(0, index + 1).join('/')).findLast((one) => one in LAYERS);
  return layer ?? (names.length === 1 ? API : names.slice(0, -1).join('/'));
}

/**
 * Returns why `file` may not import `imported`, if it may not. Both are relative to the clone.
 * @param {string} file
 * @param {string} imported
 * @param {{ readonly isType: boolean }} how
 */
export function findForbiddenImport(file, imported, { isType }) {
  const [from, to] = [layerOf(file), layerOf(imported)];
  const { may = [], types = [] } = LAYERS[from] ?? {};
  if (from === to || may.includes(to) || (isType && types.includes(to))) return undefined;
  return `${from} may not import from ${to}: see .ci/lint/layers.mjs`;
}
