// What counts as a proof that a stack can use its data, and how long the run on empty volumes stays valid.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runCheck } from '../../../../../src/drill/run-check.ts';
import { shown } from '../../../../../src/support/redaction/shown-text.ts';
import type { CheckResult } from '../../../../../src/model/check.ts';
import { readStack } from '../../../../../src/project/compose/read-stack.ts';
import type { Reply } from '../../../../../src/pipeline/verify/expect/question.ts';
import type { RestoredStacks } from '../../../../../src/pipeline/verify/checks/restored.ts';
import { needsData } from '../../../../../src/pipeline/verify/checks/without-data.ts';
import { chooseDigestKey } from '../../../../../src/support/keyed-digest.ts';

const COMPOSE = `
services:
  etcd:
    image: quay.io/coreos/etcd:v3.5.16
    volumes: ['data:/etcd-data']
  web:
    image: nginx
    environment: { DEMO: '\${DEMO:-no}' }
    env_file: web.env
    volumes: ['www:/srv/www', './nginx.conf:/etc/nginx/nginx.conf', '/etc/hostname:/etc/hostname']
    ports: ['8080:80']
    configs: [motd, site]
  cache:
    image: nginx
configs: { motd: { external: true }, site: { file: ./site.conf } }
volumes: { data: {}, www: {} }
`;
const FILES = { 'kv.yml': COMPOSE, 'kv.drill.yml': 'stack: { kv: kv.yml }\n' };
const MOUNTED = { 'web.env': 'LANGUAGE=en\n', 'nginx.conf': 'gzip on;\n', 'site.conf': 'listen 80;\n' };

let directory: string;
beforeEach(async () => {
  directory = await createProject();
});
afterEach(() => rm(directory, { recursive: true }));

async function createProject(): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), 'swarm-drill-proof-'));
  for (const [name, text] of Object.entries({ ...FILES, ...MOUNTED }))
    await writeFile(join(path, name), text);
  return path;
}

/** An expectation that is met. */
interface Met {
  readonly name: string;
  /** The service that answers; none for files, which the restore has put there. */
  readonly of?: 'etcd' | 'web' | 'cache';
  readonly reply?: Partial<Reply>;
}
const FILES_FOUND: Met = { name: 'data/*.db: at least 1' };
const KEY: Met = { name: 'etcd: etcdctl: with a value', of: 'etcd' };
const PAGE: Met = { name: ':8080/ answers with status 200', of: 'web' };

interface Tonight {
  /** Digest of the image behind each tag. */
  readonly image?: string;
  readonly origin?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Value of the external config. */
  readonly motd?: string;
}

/** Makes the checks after a restore of the volumes data and www. Without any data, every expectation would hold. */
async function judge(met: readonly Met[], tonight: Tonight = {}): Promise<Record<string, CheckResult>> {
  const { image = 'sha256:1', origin = 'registry', env = {}, motd = 'Welcome' } = tonight;
  const stack = await readStack('kv', [join(directory, 'kv.yml')], env);
  const answers = met.map(({ name, of, reply }) => ({
    question: {
      name,
      claim: `claim of ${name}`,
      services: stack.services.filter((service) => service.name === of),
      about: [],
      seesOnlyCopies: of === undefined,
      ask: async () => ({ holds: true, found: '' }),
    },
    reply: { holds: true, found: '', ...reply },
    seconds: 1,
  }));
  const none = { list: async () => [] };
  const node = { engine: { volumes: none, services: none, containers: none } };
  const references = ['quay.io/coreos/etcd:v3.5.16', 'nginx:latest'];
  const lab = {
    images: references.map((reference) => ({ reference, origin, digest: image, source: 'Debian' })),
  };
  const config = join(directory, 'nginx.conf');
  const restored = {
    session: {
      swarm: {
        nodes: [node],
        lab,
        manager: async () => node,
        label: async () => undefined,
        waitForTasks: async () => undefined,
      },
      stacks: [stack],
      leftOut: new Set(),
      nodes: { homes: new Map() },
      ofProject: [{ path: config, real: config, type: 'file', isInside: true, except: [] }],
    },
    targets: [
      { kind: 'files', name: 'data', source: 'kv_data', services: ['kv_etcd'] },
      { kind: 'files', name: 'www', source: 'kv_www', services: ['kv_web'] },
    ],
    found: { externals: [{ kind: 'config', name: 'motd', value: Buffer.from(motd) }] },
    questions: answers.map(({ question }) => question),
    state: {},
    answers,
  } as unknown as RestoredStacks;
  const results: Record<string, CheckResult> = {};
  for (const check of needsData(restored, { drillFile: join(directory, 'kv.drill.yml'), reports: undefined }))
    results[check.name] = await runCheck(check);
  return results;
}

/** Notes that an earlier run on empty volumes has met only these. */
async function remember(holds: readonly string[], tonight: Tonight = {}): Promise<void> {
  await judge([KEY], tonight);
  const file = join(directory, 'kv.proof.json');
  const proof = JSON.parse(await readFile(file, 'utf8')) as object;
  await writeFile(file, JSON.stringify({ ...proof, holds }));
}

test('files that the restore has put there prove nothing, and the reason has a line for the service that should read them', async () => {
  await remember([]);
  expect((await judge([FILES_FOUND]))['the expectations depend on the restored data']).toMatchObject({
    result: 'unproven',
    required: true,
    reasons: [
      {
        code: 'expectations-check-only-files',
        params: {
          expectations: [{ claim: 'claim of data/*.db: at least 1', passesWithoutData: false }],
          proposal: { line: '- { http: ":8080/TODO-page", contains: TODO-text }' },
        },
      },
    ],
  });
  expect((await judge([FILES_FOUND, KEY]))['the expectations depend on the restored data']).toMatchObject({
    result: 'pass',
    compared: 1,
  });
});

test('beside them, a port that answers without any data proves nothing, either', async () => {
  await remember([PAGE.name]);
  expect((await judge([FILES_FOUND, PAGE]))['the expectations depend on the restored data']).toMatchObject({
    result: 'unproven',
    reasons: [
      {
        code: 'expectations-check-only-files',
        params: {
          expectations: [
            { claim: 'claim of data/*.db: at least 1', passesWithoutData: false },
            { claim: 'claim of :8080/ answers with status 200', passesWithoutData: true },
          ],
          proposal: { line: expect.any(String) },
        },
      },
    ],
  });
});

test('a front page that answers without data says nothing about an address with a hidden query', async () => {
  const search: Met = { name: `${shown('address', ':8080/?q=x')} answers with status 200`, of: 'web' };
  const result = async () =>
    (await judge([PAGE, search]))['the expectations depend on the restored data']?.result;
  await remember([PAGE.name]);
  expect(await result()).toBe('pass');
  // An older version stored the whole address.
  await remember([PAGE.name, ':8080/?q=x answers with status 200']);
  expect(await result()).toBe('unproven');
});

test('a number that an emptied table has, too, proves nothing', async () => {
  await remember([]);
  const [zero, some] = [{ ...KEY, reply: { allowsNothing: true } as const }, KEY];
  expect((await judge([zero]))['the expectations depend on the restored data']).toMatchObject({
    result: 'unproven',
  });
  expect((await judge([some]))['the expectations depend on the restored data']).toMatchObject({
    result: 'pass',
  });
});

test('a service with restored data that nothing has asked is named, and the drill may recover', async () => {
  await remember([]);
  const silent = await judge([PAGE]);
  expect(silent['the expectations depend on the restored data']).toMatchObject({ result: 'pass' });
  expect(silent['each non-SQL service with restored data has an expectation']).toMatchObject({
    result: 'unproven',
    required: false,
    reasons: [
      {
        code: 'service-has-no-expectation',
        params: {
          services: ['etcd'],
          proposal: { line: '- { count: "*", in: etcd, at-least: 1 }', service: 'etcd' },
        },
      },
    ],
  });
  // The cache has no data.
  expect(
    (await judge([PAGE, KEY]))['each non-SQL service with restored data has an expectation'],
  ).toMatchObject({
    result: 'pass',
  });
});

test('a service counts as asked only by what needs the data', async () => {
  await remember([PAGE.name]);
  expect(
    (await judge([PAGE, KEY]))['each non-SQL service with restored data has an expectation'],
  ).toMatchObject({
    result: 'unproven',
    reasons: [{ code: 'service-has-no-expectation', params: { services: ['web'] } }],
  });
});

test.for<[string, Tonight, Partial<typeof MOUNTED>]>([
  ['the image behind a tag', { image: 'sha256:2' }, {}],
  ['a variable', { env: { DEMO: 'yes' } }, {}],
  ['an external config', { motd: 'Hello' }, {}],
  ['an env file', {}, { 'web.env': 'LANGUAGE=de\n' }],
  ['a mounted file', {}, { 'nginx.conf': 'gzip off;\n' }],
  ['the file of a config', {}, { 'site.conf': 'listen 81;\n' }],
])('empty volumes are asked again after a change of %s', async ([, tonight, files]) => {
  await remember([]);
  expect((await judge([KEY]))['the expectations depend on the restored data']).toMatchObject({
    result: 'pass',
  });
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text);
  expect((await judge([KEY], tonight))['the expectations depend on the restored data']).toMatchObject({
    result: 'unproven',
  });
});

test('the same project has the same proof on another machine', async () => {
  const proof = async (tonight: Tonight): Promise<unknown> => {
    await remember([], tonight);
    const { at, ...rest } = JSON.parse(await readFile(join(directory, 'kv.proof.json'), 'utf8')) as {
      readonly at: string;
    };
    expect(at).toMatch(/^\d{4}-/);
    return rest;
  };
  // An image from Debian packages is built on each machine.
  const here = await proof({ origin: 'debian', image: 'sha256:1' });
  await rm(directory, { recursive: true });
  directory = await createProject();
  for (const [name, text] of Object.entries(MOUNTED))
    await writeFile(join(directory, name), text.replaceAll('\n', '\r\n'));
  expect(await proof({ origin: 'debian', image: 'sha256:2' })).toEqual(here);
  expect(JSON.stringify(here)).not.toMatch(/tmp|LANGUAGE|Welcome/);
});

test('a proof of an older version counts, and notices changes from then on', async () => {
  await remember([]);
  const file = join(directory, 'kv.proof.json');
  const { services, ...old } = JSON.parse(await readFile(file, 'utf8')) as { readonly services: object };
  await writeFile(file, JSON.stringify(old));
  expect((await judge([KEY]))['the expectations depend on the restored data']).toMatchObject({
    result: 'pass',
  });
  expect(JSON.parse(await readFile(file, 'utf8'))).toEqual({ ...old, services });
  expect(
    (await judge([KEY], { image: 'sha256:2' }))['the expectations depend on the restored data'],
  ).toMatchObject({
    result: 'unproven',
  });
});

test('the proof is the same with every password and every key of digests', async () => {
  const proofWith = async (password: string): Promise<object> => {
    const file = join(directory, 'kv.proof.json');
    await rm(file, { force: true });
    chooseDigestKey(password);
    await writeFile(
      join(directory, 'web.env'),
      `DB_PASSWORD=${password}\nDB=postgres://web:${password}@db/\n`,
    );
    await writeFile(join(directory, 'site.conf'), `password = "${password}"\n`);
    await writeFile(
      join(directory, 'kv.yml'),
      COMPOSE.replace('DEMO:', `ADMIN_PASSWORD: ${password}, DEMO:`),
    );
    await judge([{ ...PAGE, name: `${PAGE.name}, with ${shown('value', 'Ada')}` }]);
    return { ...(JSON.parse(await readFile(file, 'utf8')) as object), at: '' };
  };
  expect(await proofWith('hunter2')).toEqual(await proofWith('swordfish'));
});
