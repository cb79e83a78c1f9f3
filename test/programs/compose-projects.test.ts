// Projects as the real Compose reads them: what `init` decides, what a drill file may say, and what the lab changes.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { findCompose } from '../../src/lab/compose-program.ts';
import { loadDrillFile } from '../../src/drill-kinds/backup-drill.ts';
import { basesOf } from '../../src/project/compose/project/dockerfile.ts';
import { readComposeProject } from '../../src/project/compose/project/read-project.ts';
import { adaptProject } from '../../src/pipeline/deploy/project/adapt-project.ts';
import { listReplaced, withOtherImages } from '../../src/project/drill-file/other-images.ts';
import { initDrill, type InitOptions } from '../../src/operations/init/init.ts';

let home: string;
// Root may have to build it.
beforeAll(findCompose, 600_000);
beforeEach(async () => (home = await mkdtemp(join(tmpdir(), 'swarm-drill-projects-'))));
afterEach(() => rm(home, { recursive: true }));

async function write(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(home, name)), { recursive: true });
    await writeFile(join(home, name), text);
  }
}
const FILE = 'wiki/compose.yml';
const web = (fields = '') => `services:\n  web: { image: nginx, volumes: ['./data/web:/data'], ${fields} }\n`;
const OVERRIDE = {
  'wiki/compose.override.yml':
    "services: { uploads: { image: nginx, volumes: ['uploads:/uploads'] } }\nvolumes: { uploads: }",
};

async function init(files: Readonly<Record<string, string>>, options: Partial<InitOptions> = {}) {
  await write(files);
  const made = await initDrill([join(home, FILE)], { project: home, ...options });
  return { ...made, text: await readFile(made.file, 'utf8') };
}

describe('init', () => {
  test.each([
    ['container_name', { [FILE]: web('container_name: wiki-web') }],
    ['tmpfs', { [FILE]: web('tmpfs: [/tmp]') }],
    ['a port on one address', { [FILE]: web("ports: ['127.0.0.1:80:80']") }],
    ['a build', { [FILE]: 'services: { web: { build: . } }' }],
    ['a profile', { [FILE]: `${web()}  adminer: { image: adminer, profiles: [debug] }` }],
    ['version 2.4', { [FILE]: `version: '2.4'\n${web('mem_limit: 1g')}` }],
    ['quotes in an env file', { [FILE]: web('env_file: web.env'), 'wiki/web.env': 'USER="wiki"\r\n' }],
    ['an override file', { [FILE]: web(), ...OVERRIDE }],
  ])('writes a project for %s, without a problem', async (_, files) => {
    const { text, problems } = await init(files);
    expect(text).toContain('\ncompose: ../wiki/compose.yml\n');
    expect(problems).toEqual([]);
  });

  test('writes a stack for a file that fits both, with the other line', async () => {
    const { text } = await init({ [FILE]: web('restart: always') });
    expect(text).toContain('\nstack: { wiki: ../wiki/compose.yml }\n# compose: ../wiki/compose.yml #');
  });

  test.each([
    ['what only a swarm does', web('privileged: true, deploy: { mode: global }'), {}],
    ['a field that neither knows', web('imgae: nginx'), {}],
    ['--stack', web('container_name: wiki-web'), { stack: true }],
  ])('writes a stack for %s', async (_, text, options) => {
    expect((await init({ [FILE]: text }, options)).text).toContain('\nstack: { wiki:');
  });

  test('names the project as Compose does, or in the drill', async () => {
    expect((await init({ [FILE]: `name: notes\n${web()}` })).drill).toBe('notes');
    expect((await init({}, { name: 'live' })).text).toContain('\ncompose: { live: ../wiki/compose.yml }\n');
  });

  test('finds the data of the override file, and a folder that is called like the project', async () => {
    await write({ 'backup/opt/wiki/data/wiki/1.jpg': 'a', 'backup/volumes/wiki_uploads/_data/1.jpg': 'a' });
    const { text } = await init(
      { [FILE]: web().replace('data/web', 'data/wiki'), ...OVERRIDE },
      { from: `directory:${home}/backup` },
    );
    expect(text).toContain('./data/wiki: { files: /opt/wiki/data/wiki }');
    expect(text).toContain('uploads: { files: /volumes/wiki_uploads/_data }');
  });

  test('asks for the variables that have no value', async () => {
    const { todos } = await init(
      { [FILE]: web("environment: { A: '${A:?set it}', B: $B, C: '${C:+x${C}}' }") },
      { compose: true },
    );
    expect(todos.map(({ where }) => where).filter((where) => where.startsWith('env'))).toEqual([
      'env.A',
      'env.B',
    ]);
  });

  test('refuses nothing that the runbook starts with Compose', async () => {
    await write({
      [FILE]: `name: wiki\n${web()}`,
      'restore.sh': 'cd /opt/wiki && docker compose up --detach\n',
    });
    expect((await initDrill([], { project: home, runbook: join(home, 'restore.sh') })).problems).toEqual([]);
  });
});

describe('reading', () => {
  const namesOf = async (...args: Parameters<typeof readComposeProject>) =>
    (await readComposeProject(...args)).services.map(({ fullName }) => fullName).sort();

  test('a list is exactly its files, and a folder is what Compose finds there', async () => {
    await write({ [FILE]: web(), ...OVERRIDE });
    expect(await namesOf([join(home, FILE)], {})).toEqual(['wiki_web']);
    expect(await namesOf(join(home, 'wiki'), {})).toEqual(['wiki_uploads', 'wiki_web']);
  });

  test('.env counts, the drill wins over it, and the shell does not count', async () => {
    const services = 'services: { a: { image: a, profiles: [a] }, b: { image: b, profiles: [b] } }';
    await write({
      [FILE]: web(),
      'wiki/more.yml': services,
      'wiki/.env': 'COMPOSE_FILE=compose.yml:more.yml\nCOMPOSE_PROFILES=a\nCOMPOSE_PROJECT_NAME=live\n',
    });
    vi.stubEnv('COMPOSE_PROJECT_NAME', 'shell');
    expect(await namesOf(join(home, FILE), {})).toEqual(['live_a', 'live_web']);
    expect(await namesOf(join(home, FILE), { COMPOSE_PROFILES: 'b' })).toEqual(['live_b', 'live_web']);
    vi.unstubAllEnvs();
  });

  test.each([
    'PASSWORD="tulip-secret\n',
    'PASS WORD=tulip-secret\n',
    'tulip-secret!\n',
    'PASSWORD=${tulip-secret\n',
  ])('a refusal repeats no line of an env file: %j', async (line) => {
    await write({ [FILE]: web(), 'wiki/.env': line });
    const refusal = await readComposeProject(join(home, FILE), {}).then(() => '', String);
    expect(refusal).toContain('docker compose refuses the project');
    expect(refusal).not.toContain('tulip');
  });

  test('a job of CI is told of the files that Compose reads by itself', async () => {
    await write({
      [FILE]: web('env_file: web.env'),
      'wiki/web.env': '',
      'wiki/.env': '',
      'drills/a.drill.yml': 'compose: ../wiki/compose.yml',
    });
    const { plan } = await loadDrillFile(join(home, 'drills/a.drill.yml'));
    expect((await plan.ofMachine?.())?.files).toEqual(
      expect.arrayContaining([join(home, 'wiki/.env'), join(home, 'wiki/web.env')]),
    );
  });

  test.each([
    ['nodes: { managers: 3 }', 'nodes: a Compose project runs on one machine'],
    ['swarm: { state: /a.age }', 'swarm: a Compose project has no swarm'],
    ['stack: { a: a.yml }', 'expected either `stack` or `compose`'],
  ])('refuses %s beside a project', async (line, reason) => {
    await write({ 'drills/a.drill.yml': `compose: ../wiki/compose.yml\n${line}` });
    await expect(loadDrillFile(join(home, 'drills/a.drill.yml'))).rejects.toThrow(reason);
  });

  test('finds the images that a Dockerfile needs, and none of its own stages', () => {
    const lines = [
      'ARG V=20',
      'ARG OS=alpine',
      'FROM --platform=linux/amd64 node:${V}-$OS AS Build',
      'from scratch',
      'COPY --from=build / /',
      'COPY --from=0 / /',
      'COPY \\',
      '  --from=caddy:2 /a /',
    ];
    expect(basesOf(lines.join('\n'), { V: '22' })).toEqual(['node:22-alpine', 'caddy:2']);
  });
});

test('the lab takes away what belongs to the machine, and says each', async () => {
  await write({
    [FILE]: `
services:
  web:
    image: nginx
    cpus: 8
    cpuset: '6-7'
    devices: [/dev/dri, /dev/net/tun]
    volumes: ['/dev/sda:/disk', 'share:/share']
    ports: ['7946:80']
    logging: { driver: loki }
    security_opt: ['apparmor:own', 'no-new-privileges:true']
    networks: { lan: { ipv4_address: 172.18.5.5 } }
networks: { lan: { driver: macvlan, ipam: { config: [{ subnet: 172.18.5.0/24 }] } } }
volumes: { share: { driver_opts: { type: nfs, o: 'password=tulip', device: ':/export' } } }`,
  });
  const project = await readComposeProject(join(home, FILE), {});
  const { config, differences } = adaptProject(project, {
    node: { processors: 2, subnets: ['172.18.0.0/16'] },
    leftOut: new Set(),
  });
  expect(differences).toEqual([
    'lan: uses the bridge driver instead of macvlan',
    "lan: uses a different subnet, because 172.18.5.0/24 overlaps with the lab's: its services have no fixed addresses",
    'share: a local volume in the lab instead of a share (nfs)',
    'web: logs locally instead of to loki',
    'web: runs without cpuset',
    'web: has no device /dev/dri',
    'web: has no device /dev/sda',
    "web: runs without its CPU limit, which exceeds the lab's 2 CPUs",
    'web: port 7946 is not published: the lab uses it',
    'web: runs without its custom apparmor profile',
  ]);
  const deployed = JSON.stringify(config);
  expect(deployed).not.toMatch(/dri"|sda|loki|tulip|172\.18|7946|apparmor|macvlan|cpus/);
  expect(deployed).toMatch(/net\/tun.*no-new-privileges|no-new-privileges.*net\/tun/);
});

test.for([
  [[], false],
  [['web'], true],
] as const)('with allow: %j, a service stays privileged: %s', async ([allowed, isPrivileged]) => {
  await write({
    [FILE]: 'services: { web: { image: nginx, privileged: true, devices: [/run/../dev/sda] } }',
  });
  const project = await readComposeProject(join(home, FILE), {});
  const { config } = adaptProject(project, {
    node: { processors: 2, subnets: [] },
    leftOut: new Set(),
    allowed,
  });
  expect(JSON.stringify(config).includes('"privileged":true')).toBe(isPrivileged);
  expect(JSON.stringify(config)).not.toContain('sda');
});

test('the lab lets MongoDB start on any kernel', async () => {
  await write({ [FILE]: "services: { db: { image: 'mongo:8', environment: [TZ=UTC] } }" });
  const project = await readComposeProject(join(home, FILE), {});
  const { config } = adaptProject(project, { node: { processors: 2, subnets: [] }, leftOut: new Set() });
  expect(config).toMatchObject({
    services: { db: { environment: { TZ: 'UTC', GLIBC_TUNABLES: 'glibc.pthread.rseq=1' } } },
  });
});

test('a rehearsal with Postgres 18 mounts the data where that image expects it', async () => {
  await write({
    [FILE]: "services: { db: { image: 'postgres:17', volumes: ['./db:/var/lib/postgresql/data'] } }",
  });
  const projects = withOtherImages([await readComposeProject(join(home, FILE), {})], { db: 'postgres:18' });
  expect(listReplaced(projects)[0]?.mount?.at).toMatch(/compose.yml, line 1$/);
  const options = { node: { processors: 2, subnets: [] }, leftOut: new Set<string>() };
  expect(projects.map((one) => adaptProject(one, options).config)).toMatchObject([
    {
      services: { db: { image: 'postgres:18', volumes: [{ type: 'bind', target: '/var/lib/postgresql' }] } },
    },
  ]);
});

test('the lab gets labels, and not the name of their file, which Compose 5.5 keeps', async () => {
  await write({ [FILE]: 'services: { web: { image: nginx, labels: { team: shop } } }' });
  const project = await readComposeProject(join(home, FILE), {});
  const { web } = project.project?.config['services'] as { web: object };
  Object.assign(web, { label_file: [join(home, 'labels')] });
  const { config } = adaptProject(project, { node: { processors: 2, subnets: [] }, leftOut: new Set() });
  expect(JSON.stringify(config)).toContain('"team":"shop"');
  expect(JSON.stringify(config)).not.toContain('label_file');
});
