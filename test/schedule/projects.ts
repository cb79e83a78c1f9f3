// Every project of tests, and when it runs. `npm test`, the scripts of .ci/ and vitest.config.ts all select from this table.

/** `npm test` runs `quick`, `.ci/run` also `change`, and `.ci/full` all three. */
export const TIMES = ['quick', 'change', 'full'] as const;
export type Time = (typeof TIMES)[number];

/** A project of vitest. */
export interface Tests {
  readonly when: Time;
  /** Patterns below `test/`, without `.test.ts`. */
  readonly files: readonly string[];
  /** Patterns of files among them that belong to another project. */
  readonly except?: readonly string[];
  /** How many files run at a time. */
  readonly workers: number;
  /** Seconds after which a test is taken to hang; by default `HANG_LIMIT`. */
  readonly limit?: number;
  /** Whether its files run in the same process, one after the other. */
  readonly sharesModules?: boolean;
  /** Whether one lab is opened for all its files. */
  readonly sharesLab?: boolean;
  readonly env?: Readonly<Record<string, string>>;
}

/** Built-in drills, run with the command that users type. */
export interface Drills {
  readonly when: Time;
  /** A drill runs once if it has any of them. */
  readonly tags: readonly string[];
  /** A project whose drills are among these, and which `.ci/full` leaves out in favour of this one. */
  readonly includes?: string;
  /** Commands that look at the reports afterwards. */
  readonly afterwards?: readonly string[];
}

export type Project = Tests | Drills;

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

/** A drill waits for half of its time, so three keep two cores busy. */
const IN_LABS = { workers: 3 } as const;

/** These end the labs of other tests with `clean`, fill a disk, or measure time or their share of the machine. */
const ALONE = [
  'compose/give-way',
  'compose/keep',
  'dumps/full-disk',
  'ipvs/*',
  'jobs/*',
  'manifest/more/busy',
];

const CHECK_REPORTS = ['total-loss', 'single-manager'].map((drill) => `node .ci/check-report.mjs ${drill}`);

/** Projects of one time run in this order, one after the other. */
export const PROJECTS: Readonly<Record<string, Project>> = {
  // One built-in drill, where the machine has an engine or can start one.
  'one-drill': { when: 'quick', files: ['one-drill/*'], workers: QUICK_WORKERS },
  // The main paths of the program as a process, without an engine.
  cli: { ...QUICK, files: ['cli/*'] },
  // How Docker's settings are read. Testcontainers reads them once in a process.
  clients: { ...COMPUTING, files: ['clients/*'], sharesModules: false },
  // Functions, without an engine; `test/unit/` mirrors `src/`.
  // Their engines and registries are in memory.
  unit: { ...COMPUTING, files: ['unit/**/*'], env: { ...QUICK.env, SWARM_DRILL_OFFLINE: '' } },

  // Without an engine: the other paths of the commands; work with git, restic, OpenSSL and others; what each release stored.
  programs: {
    ...QUICK,
    when: 'change',
    files: ['cli/more/*', 'programs/**/*', 'own-backup/in-store/**/*', 'released/*'],
    limit: 240,
  },
  // Good backups and single faults, through the exact comparison of each kind of drill. Those on real servers are in `stacks`.
  conformance: { ...COMPUTING, when: 'change', files: ['conformance/*'], workers: 2, limit: 600 },
  // A stored backup, a real application, `swarm-drill restore` on a new machine, and runs that nobody watches.
  labs: {
    ...IN_LABS,
    when: 'change',
    files: ['own-backup/in-lab/**/*', 'applications/*', 'restore/*', 'nights/*'],
  },
  'smoke-drills': {
    when: 'change',
    tags: ['smoke'],
    afterwards: CHECK_REPORTS,
  },

  // Without a lab: what takes long and seldom changes, dumps with random options, and the pages in a browser.
  thorough: { when: 'full', files: ['thorough/**/*', 'options/**/*', 'pages/**/*'], workers: 2, limit: 300 },
  // Swarms that the tests build through the library: the lab itself, each check, backup method and failure, and facts about Swarm.
  swarms: {
    ...IN_LABS,
    when: 'full',
    files: ['{lab,controls,methods,disasters,scenarios,facts}/**/*'],
    except: ALONE,
    sharesLab: true,
  },
  // Users' stacks, backups and jobs through the commands, each of which opens its own lab.
  stacks: {
    ...IN_LABS,
    when: 'full',
    files: [
      '{restore,applications,conformance}/*/*',
      '{backup-jobs,compose,dumps,failures,init,manifest,manual,node-versions,runbooks,stores}/**/*',
      'own-backup/more/**/*',
    ],
    except: ALONE,
  },
  // An ordinary user with Docker and a registry: messages, pulls, drills, what stays; the containerd image store; untested versions.
  docker: { ...IN_LABS, when: 'full', files: ['docker/*'], env: { SWARM_DRILL_OFFLINE: '' } },
  alone: { when: 'full', files: ALONE, workers: 1, sharesLab: true },
  'all-drills': {
    when: 'full',
    tags: ['smoke', 'nightly', 'weekly'],
    includes: 'smoke-drills',
    afterwards: [...CHECK_REPORTS, 'node .ci/versions-table.mjs reports/latest'],
  },
};

/** Returns the names of the projects that run at this time, in their order. */
export const projectsAt = (time: Time): string[] =>
  Object.entries(PROJECTS).flatMap(([name, { when }]) => (when === time ? name : []));

/** Returns the patterns of a project's files for vitest, from the top of the clone. */
export function patternsOf({ files, except = [] }: Tests): { include: string[]; exclude: string[] } {
  const inFull = (file: string): string => `test/${file}.test.ts`;
  return { include: files.map(inFull), exclude: except.map(inFull) };
}
