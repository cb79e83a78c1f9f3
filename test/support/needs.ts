// What a test needs of its machine. Where something is lacking, the test is skipped, and `test/schedule/skipped.ts` names it with what it lacks.
import { spawnSync } from 'node:child_process';
import type { TestContext, TestOptions } from 'vitest';
import { isGnuTar } from '../schedule/gnu-tar.ts';

declare module 'vitest' {
  interface TaskMeta {
    /** What a skipped test needs, and this machine does not have. */
    lacks?: string;
  }
}

interface Known {
  /** By default, whether there is a program of this name. */
  readonly isThere?: () => boolean;
  /** Of Debian. As root, a test installs them. */
  readonly packages?: readonly string[];
  /** Its package starts a service or is large, so only CI installs it. */
  readonly isLarge?: true;
}

/** Debian has its servers in sbin. */
const PATH = `${process.env['PATH'] ?? ''}:/usr/sbin:/usr/local/sbin`;
const findProgram = (name: string): string | undefined =>
  spawnSync('which', [name], { env: { PATH }, encoding: 'utf8' }).stdout.trim() || undefined;
const hasProgram = (name: string): boolean => findProgram(name) !== undefined;
const succeeds = (program: string, ...args: string[]): boolean => spawnSync(program, args).status === 0;
const isRoot = (): boolean => process.getuid?.() === 0;

const tool = (...packages: string[]): Known => ({ packages });
const large = (...packages: string[]): Known => ({ packages, isLarge: true });
const allOf = (...programs: string[]) => ({ isThere: () => programs.every(hasProgram) });

const KNOWN = {
  root: { isThere: isRoot },
  Linux: { isThere: () => process.platform === 'linux' },
  'apt-get': {},
  micromamba: {},
  // Debian 12 has no package of it: .ci/steps.sh takes it from conda-forge.
  actionlint: {},
  age: tool('age'),
  attributes: { ...tool('acl', 'attr', 'libcap2-bin'), ...allOf('setfacl', 'setfattr', 'setcap') },
  bash: tool('bash'),
  borg: tool('borgbackup'),
  bsdtar: tool('libarchive-tools'),
  busybox: tool('busybox'),
  bzip2: tool('bzip2'),
  cfssl: { ...tool('golang-cfssl'), ...allOf('cfssl', 'cfssljson') },
  crontab: large('cron'),
  docker: tool('docker-cli'),
  etcd: { ...large('etcd-server', 'etcd-client'), ...allOf('etcd', 'etcdctl') },
  git: tool('git'),
  'GNU find': { isThere: () => succeeds('find', '--version') },
  'GNU tar': { isThere: () => isGnuTar('tar') },
  gpg: { ...tool('gpg', 'gpg-agent'), ...allOf('gpg', 'gpg-agent') },
  groovyc: large('groovy', 'default-jre-headless'),
  ip: tool('iproute2'),
  mke2fs: tool('e2fsprogs'),
  promtool: large('prometheus'),
  python3: tool('python3'),
  qpdf: tool('qpdf'),
  rclone: tool('rclone'),
  restic: tool('restic'),
  rsync: tool('rsync'),
  script: tool('bsdutils'),
  setcap: tool('libcap2-bin'),
  setfacl: tool('acl'),
  setfattr: tool('attr'),
  shellcheck: tool('shellcheck'),
  skopeo: tool('skopeo'),
  slirp4netns: tool('slirp4netns'),
  socat: tool('socat'),
  sqlite3: tool('sqlite3'),
  ssh: { ...tool('openssh-client'), ...allOf('ssh', 'ssh-keygen') },
  'systemd-analyze': large('systemd'),
  unshare: tool('util-linux'),
  xz: tool('xz-utils'),
  zip: tool('zip'),
  '7-Zip': { ...tool('7zip'), isThere: () => ['7zz', '7z'].some(hasProgram) },
  zstd: tool('zstd'),
  Chromium: {
    ...large('chromium'),
    isThere: () => findChromium() !== undefined,
  },
  MariaDB: {
    ...large('mariadb-server-core', 'mariadb-client'),
    ...allOf('mariadb-install-db', 'mariadbd', 'mariadb', 'mariadb-dump'),
  },
  Pillow: { ...tool('python3-pil'), isThere: () => findPillow() !== undefined },
  Postgres: allOf('initdb', 'postgres', 'psql', 'pg_dump'),
} satisfies Readonly<Record<string, Known>>;

export type KnownNeed = keyof typeof KNOWN;
/** A name of the table, or something else with whether the machine has it: `{ '/dev/kvm': existsSync('/dev/kvm') }`. */
export type Need = KnownNeed | Readonly<Record<string, boolean>>;

/** Returns the Python that has Pillow. Debian's Pillow is for Debian's Python, which may not be the first on the path. */
export const findPillow = (): string | undefined =>
  ['python3', '/usr/bin/python3'].find((python) => succeeds(python, '-c', 'import PIL'));

/** Returns the path of the browser: CHROME_PATH, or the first of the usual names that is installed. */
export const findChromium = (): string | undefined =>
  [
    process.env['CHROME_PATH'] ?? [
      'chromium',
      'chromium-browser',
      'google-chrome-stable',
      'google-chrome',
      'chrome',
    ],
  ]
    .flat()
    .map(findProgram)
    .find((path) => path !== undefined);

/** Returns the options of a test or suite: `test('reads it', needs('restic', 'root'), …)`. */
export function needs(...all: readonly Need[]): Pick<TestOptions, 'skip' | 'meta'> {
  const lacks = findLacking(all);
  return lacks === '' ? {} : { skip: true, meta: { lacks } };
}

/** The same for a test that has begun: it ends here, as skipped. */
export function skipWithout({ task, skip }: TestContext, ...all: readonly Need[]): void {
  const lacks = findLacking(all);
  if (lacks === '') return;
  task.meta.lacks = lacks;
  skip(`this machine lacks ${lacks}`);
}

const findLacking = (all: readonly Need[]): string =>
  all
    .flatMap((need) =>
      typeof need === 'string' ? (has(need) ? [] : need) : Object.keys(need).filter((name) => !need[name]),
    )
    .join(', ');

const answers = new Map<KnownNeed, boolean>();

function has(name: KnownNeed): boolean {
  const { isThere = () => hasProgram(name), packages = [], isLarge }: Known = KNOWN[name];
  const mayInstall = packages.length > 0 && isRoot() && (!isLarge || 'CI' in process.env);
  const answer = answers.get(name) ?? (isThere() || (mayInstall && install(packages) && isThere()));
  answers.set(name, answer);
  return answer;
}

function install(packages: readonly string[]): boolean {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const apt = (...args: string[]): boolean =>
    spawnSync('apt-get', ['-o', 'DPkg::Lock::Timeout=300', ...args], { env, stdio: 'ignore' }).status === 0;
  const installs = (): boolean => apt('install', '--yes', '--no-install-recommends', ...packages);
  return installs() || (apt('update') && installs());
}
