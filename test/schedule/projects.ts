// Every project of tests, and when it runs. `npm test`, the scripts of .ci/ and vitest.config.ts all select from this table.
import { RARELY } from './rarely.ts';
import { SLOW } from './slow.ts';

/** `npm test` runs `quick`, `.ci/run` also `change`, and `.ci/full` all three. */
export const TIMES = ['quick', 'change', 'full'] as const;
export type Time = (typeof TIMES)[number];

/** A project of vitest. */
export interface Tests {
  readonly when: Time;
  /** Patterns below `test/`, without `.test.ts`. */
  readonly files: readonly string[];
  /** How many files run at a time. A swarm waits for half of its time, but a drill's time is measured. */
  readonly workers: number;
  /** Seconds after which a test is taken to hang; by default `HANG_LIMIT`. */
  readonly limit?: number;
  /** Whether its files run in the same process, one after the other. */
  readonly sharesModules?: boolean;
  /** Opens one lab for all files; a name in `test/support/`. */
  readonly lab?: 'open-lab' | 'open-methods-lab' | 'open-versions-lab';
  readonly env?: Readonly<Record<string, string>>;
}

/** Built-in drills, run with the command that users type. */
export interface Drills {
  readonly when: Time;
  readonly tag: string;
  /** Commands that look at the reports afterwards. */
  readonly afterwards?: readonly string[];
}

export interface Benchmark {
  readonly when: Time;
  /** A part of `npm run bench` that fails if it misses its target. */
  readonly bench: string;
}

export type Project = Tests | Drills | Benchmark;

/** Each wait in a lab has its own limit. A test that hangs all the same is named, before CI ends its whole step. */
export const HANG_LIMIT = 30 * 60;

/** Two tests wait for restic to give up, and in a fresh clone others wait for images. */
const QUICK_WORKERS = 6;

const QUICK = {
  when: 'quick',
  workers: QUICK_WORKERS,
  limit: 120,
  sharesModules: true,
  // These tests talk only to their own servers. Reading a machine's certificates triples the time that Node.js takes to start.
  env: { NODE_EXTRA_CA_CERTS: '' },
} as const;

/** For tests that hardly wait: each further worker loads and compiles the same modules again. */
const COMPUTING = { ...QUICK, workers: 3 } as const;

/** Projects of one time run in this order, one after the other. */
export const PROJECTS: Readonly<Record<string, Project>> = {
  // One built-in drill, where the machine has an engine or can start one.
  'one-drill': { when: 'quick', files: ['one-drill/*'], workers: QUICK_WORKERS },
  // The program as a process, without an engine.
  cli: { ...QUICK, files: ['cli/**/*'] },
  // How Docker's settings are read. Testcontainers reads them once in a process.
  clients: { ...COMPUTING, files: ['clients/*'], sharesModules: false },
  // Functions, without an engine; `test/unit/` mirrors `src/`.
  // Their engines and registries are in memory.
  unit: { ...COMPUTING, files: ['unit/**/*'], env: { ...QUICK.env, SWARM_DRILL_OFFLINE: '' } },

  // Work with git, restic, OpenSSL, a mail server and others, without an engine.
  programs: { ...QUICK, when: 'change', files: ['programs/**/*'] },
  // Good backups and single faults, through the exact comparison of each kind of drill, on real servers.
  conformance: { ...COMPUTING, when: 'change', files: ['conformance/*'], workers: 2, limit: 600 },
  // Backups of a shop that can't bring it back, as their store shows.
  'own-backup': { ...COMPUTING, when: 'change', files: ['own-backup/in-store/**/*'] },
  // The files of `cli` that would make `npm test` too long.
  slow: { ...COMPUTING, when: 'change', files: SLOW },
  // What users stored and wrote with each release opens with this version.
  released: { ...COMPUTING, when: 'change', files: ['released/*'] },
  // A restore of the shop, next to a companion that tries to change production.
  'own-backup-lab': { when: 'change', files: ['own-backup/in-lab/**/*'], workers: 1 },
  // A real DokuWiki: its good backup, and a damaged one.
  applications: { when: 'change', files: ['applications/*'], workers: 1 },
  // `swarm-drill restore` of a small project on a new machine.
  restore: { when: 'change', files: ['restore/*'], workers: 1 },
  // Runs that nobody watches: killed or lost; notifications; the CI jobs that start them.
  nights: { when: 'change', files: ['nights/**/*'], workers: 2, limit: 120 },
  'smoke-drills': {
    when: 'change',
    tag: 'smoke',
    afterwards: ['total-loss', 'single-manager'].map((drill) => `node .ci/check-report.mjs ${drill}`),
  },

  'nightly-drills': { when: 'full', tag: 'nightly' },
  // Engine, nodes and swarm.
  lab: { when: 'full', files: ['lab/**/*'], workers: 2, lab: 'open-lab' },
  // Each check, on a swarm with things broken on purpose; that no secret is shown.
  controls: { when: 'full', files: ['controls/**/*'], workers: 2, lab: 'open-lab' },
  // One drill with the real server of each data store, from `init` on. Building their images takes too long for each change.
  stores: { when: 'full', files: ['stores/*'], workers: 1 },
  // A dump alone, of each server and in each format; upgrade rehearsals.
  dumps: { when: 'full', files: ['dumps/*'], workers: 1 },
  // Random sequences of real restores, kills, rollbacks and writes of the owner.
  'restore-sequences': { when: 'full', files: ['restore/sequences/*'], workers: 1 },
  // Drills of a backup job: the example from the package, its TypeScript twin, a decoy repository.
  'backup-jobs': { when: 'full', files: ['backup-jobs/*'], workers: 1 },
  // `swarm-drill manifest` on a production host: as root, as a user, over ssh, killed, and in a swarm.
  manifest: { when: 'full', files: ['manifest/*'], workers: 1 },
  // The commands and files of the manual, as they are printed.
  manual: { when: 'full', files: ['manual/**/*'], workers: 1 },
  // Every report page in a browser: accessibility, narrow screens.
  pages: { when: 'full', files: ['pages/**/*'], workers: 2, limit: 120 },
  // That `total-loss` takes no longer than in the last release.
  speed: { when: 'full', bench: 'commits' },

  // Each backup method with good and bad input; `swarm backup` and `swarm restore` on real swarms.
  methods: { when: 'full', files: ['methods/**/*'], workers: 2, lab: 'open-methods-lab' },
  // Each way to break a swarm: its proof and its undo.
  disasters: { when: 'full', files: ['disasters/**/*'], workers: 2, lab: 'open-lab' },
  // Drills side by side, and on several engines.
  jobs: { when: 'full', files: ['jobs/**/*'], workers: 1, lab: 'open-lab' },
  // The drills of single failures, also with the mistake that people make.
  scenarios: { when: 'full', files: ['scenarios/**/*'], workers: 2, lab: 'open-versions-lab' },
  // Images as their makers start them, with good backups; servers that refuse what the drill itself asks.
  images: { when: 'full', files: ['stores/images/*'], workers: 1 },
  'weekly-drills': {
    when: 'full',
    tag: 'weekly',
    afterwards: ['node .ci/versions-table.mjs reports/latest'],
  },
  // What docs/reference/swarm-facts.md states, on each engine version.
  facts: { when: 'full', files: ['facts/**/*'], workers: 2, lab: 'open-versions-lab' },
  // Real restores: of Gitea, of a swarm, over ssh, onto data, and with kills and full disks.
  'restore-more': { when: 'full', files: ['restore/more/*'], workers: 1 },
  // Four real backup jobs, as they are and with each kind of gap.
  'backup-jobs-real': { when: 'full', files: ['backup-jobs/real/*'], workers: 1 },
  // Each failure of `disaster`: on the example, with a mistake that turns it red, and twice with the four real jobs.
  failures: { when: 'full', files: ['failures/*'], workers: 1, limit: 3600 },
  // What else can be wrong with the shop's backup, a drill for each.
  'own-backup-more': { when: 'full', files: ['own-backup/more/**/*'], workers: 1 },
  // Dumps and archives with options that a seed draws; each must be restored as with its own tool.
  options: { when: 'full', files: ['options/**/*'], workers: 2, limit: 60 },
  // PostgreSQL's regression database and what real migrations create: a plain dump and restore passes both kinds of drill.
  'conformance-real': { when: 'full', files: ['conformance/real/*'], workers: 1 },
  // Projects of `docker compose` in several shapes, with whole backups and with broken ones.
  compose: { when: 'full', files: ['compose/*'], workers: 1 },
  // Restore scripts and pages in the shape of public ones, as they are and with a mistake.
  runbooks: { when: 'full', files: ['runbooks/*'], workers: 1 },
  // What `init` asks and writes for runbooks and backup jobs in the shape of public ones, and whether that recovers.
  init: { when: 'full', files: ['init/*'], workers: 1 },
  // An ordinary user with Docker and a registry: messages, pulls, drills, what stays; the containerd image store; untested versions.
  docker: {
    when: 'full',
    files: ['docker/**/*'],
    workers: 1,
    limit: 600,
    env: { SWARM_DRILL_OFFLINE: '' },
  },
  // Drills and a real restore in a slow guest whose kernel has IPVS.
  ipvs: { when: 'full', files: ['ipvs/*'], workers: 1 },
  // The installed package: on the oldest Node.js, and in each kind of project.
  'node-versions': { when: 'full', files: ['node-versions/*'], workers: 1, limit: 900 },
  // Real Gitea, MediaWiki and DokuWiki: two good nights, and each damage on a first night.
  'applications-more': { when: 'full', files: ['applications/more/*'], workers: 1 },
  // Real applications with a manifest: five good nights, and each faulty backup job on a first night.
  'applications-manifest': {
    when: 'full',
    files: ['applications/manifest/*'],
    workers: 1,
  },
  // `swarm-drill manifest` with each data store, and beside writers and migrations.
  'manifest-more': { when: 'full', files: ['manifest/more/*'], workers: 1 },
  // The other backups of the data stores, cut and lacking ones, and physical backups.
  'stores-more': { when: 'full', files: ['stores/more/*'], workers: 1 },
  // Tests of the other projects that take long and rarely break, and what every release wrote.
  rarely: {
    when: 'full',
    files: [...Object.keys(RARELY), 'released/stored'],
    workers: 2,
    limit: 120,
    env: { SWARM_DRILL_RELEASES: 'all' },
  },
};

/** Returns the names of the projects that run at this time, in their order. */
export const projectsAt = (time: Time): string[] =>
  Object.entries(PROJECTS).flatMap(([name, { when }]) => (when === time ? name : []));

/** Returns the patterns of a project's files for vitest, from the top of the clone. */
export function patternsOf({ files }: Tests): { include: string[]; exclude: string[] } {
  const inFull = (file: string): string => `test/${file}.test.ts`;
  const moved = [...SLOW, ...Object.keys(RARELY)].filter((file) => !files.includes(file));
  return { include: files.map(inFull), exclude: moved.map(inFull) };
}
