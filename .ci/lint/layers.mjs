// Which folder may import which.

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
 * @type {Record<string, { at: string, may: string[], types?: string[] }>}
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

/** A folder stands before the one that it is in. */
const INNERMOST_FIRST = Object.entries(LAYERS).toSorted(
  ([, one], [, other]) => other.at.length - one.at.length,
);

/** @param {string} file */
const layerOf = (file) => INNERMOST_FIRST.find(([, { at }]) => file.startsWith(`${at}/`));

/**
 * Returns why `file` may not import `imported`, if it may not. Both are relative to the clone.
 * @param {string} file
 * @param {string} imported
 * @param {{ readonly isType: boolean }} how
 */
export function findForbiddenImport(file, imported, { isType }) {
  const [from, to] = [layerOf(file), layerOf(imported)];
  if (!from || !to || from === to) return undefined;
  const { at, may, types = [] } = from[1];
  if (may.includes(to[0]) || (isType && types.includes(to[0]))) return undefined;
  return `${at} may not import from ${to[1].at}: see .ci/lint/layers.mjs`;
}
