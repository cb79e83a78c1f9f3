// What an expectation asks: names as in the drill file, and mistakes in them before anything starts.
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import type { BackupDrillInput } from '../../../../../src/project/drill-file/definition.ts';
import { BackupDrill } from '../../../../../src/project/drill-file/definition.ts';
import { findEndpoint, toQuestion } from '../../../../../src/pipeline/verify/expect/questions.ts';
import type { Session } from '../../../../../src/pipeline/deploy/session.ts';
import { readFiles } from '../../../project/compose/files.ts';

const shop = await readFiles({
  'shop.yml': `
services:
  web: { image: web, ports: ["8080:80"], volumes: ["/srv/themes:/srv/themes"] }
  db: { image: "postgres:17" }
  crm: { image: "mariadb:11" }
  keys: { image: "valkey/valkey:8" }
  dns: { image: dns, ports: ["53:53/udp"] }
  mail: { image: mail, ports: ["25:25"] }`,
});
const swarm = { nodes: [{ name: 'manager-1' }] };
const session = {
  swarm,
  stacks: [shop],
  nodes: { homes: new Map() },
  leftOut: new Set(['shop_mail']),
  addedVolumes: new Map([['shop_web', new Map([['shop_web-var-data', '/var/data']])]]),
} as unknown as Session;

const ask = (expectation: NonNullable<BackupDrillInput['expect']>[number]) => {
  const { expect: all } = BackupDrill.parse({ stack: { shop: 'shop.yml' }, expect: [expectation] });
  const [parsed] = all;
  if (!parsed) throw new Error('no expectation');
  return toQuestion(parsed, session, { backupAt: new Date() });
};

test('the same statement in two databases is two expectations', () => {
  const sql = 'select count(*) from users';
  expect(ask({ sql, in: 'db', 'at-least': 1 }).name).toBe(`db: ${sql}: at least 1`);
  expect(ask({ sql, in: 'crm', 'at-least': 1 }).name).toBe(`crm: ${sql}: at least 1`);
});

test.for<[Parameters<typeof ask>[0], string]>([
  [
    { sql: 'select 1', in: 'keys' },
    'expectation "select 1": the service keys runs valkey, which does not support SQL',
  ],
  [
    { tcp: 'mail:25' },
    'the expectation "the address mail:25 should accept connections" can\'t be checked, because the drill leaves out the service mail',
  ],
  [
    { tcp: ':25' },
    'the expectation "the address :25 should accept connections" can\'t be checked, because the drill leaves out the service mail',
  ],
  [
    { command: 'true', in: 'mail' },
    'the expectation "the command `true` in the service `mail` should succeed" can\'t be checked, because the drill leaves out the service mail',
  ],
  [{ tcp: ':53' }, 'expectation ":53": no service publishes port 53'],
  [
    { files: '/srv/theme/*.css' },
    'expectation "/srv/theme/*.css": no stack has a mounted directory named "/srv/theme/*.css"',
  ],
])('%o is refused by name', ([expectation, reason]) => {
  expect(() => ask(expectation)).toThrow(reason);
});

test('does not suggest a UDP port, which an expectation cannot use', () => {
  expect(() => ask({ tcp: ':53' })).toThrow(
    expect.objectContaining({ hint: 'Use one of the published TCP ports: 8080, 25.' }) as Error,
  );
});

test('a service whose image tells nothing may be a database', () => {
  expect(ask({ sql: 'select 1', in: 'web' }).name).toBe('web: select 1');
});

test('files of a volume without a name are found as `restore` names it', () => {
  expect(ask({ files: 'web:/var/data/2026/*.jpg' })).toMatchObject({ about: ['web:/var/data'] });
  expect(() => ask({ files: 'web:/var/date/*.jpg' })).toThrow('no stack has a volume named "web:');
  expect(ask({ files: '/srv/themes' })).toMatchObject({ about: ['/srv/themes'] });
});

test('an address may have umlauts and spaces', () => {
  expect(findEndpoint(':8080/über uns?q=a%20b', [shop]).path).toBe('/%C3%BCber%20uns?q=a%20b');
  expect(findEndpoint('web:80', [shop])).toMatchObject({ path: '/', scheme: 'http' });
});

test('a proxy whose service does not answer yet is no answer, unless it is the one that is expected', async () => {
  const answering = (status: number): Session => {
    const startTool = async () => ({
      io: new PassThrough().end(`${status}\nBad Gateway`),
      stderr: () => '',
      exitCode: async () => 0,
    });
    const engine = { containers: { inspect: async () => ({ NetworkSettings: {} }) } };
    const taskContainer = async () => ({ node: { name: 'manager-1', startTool, engine }, id: 'web' });
    return { ...session, swarm: { ...swarm, taskContainer } } as unknown as Session;
  };
  const measured = { backupAt: new Date() };
  const page = { http: ':8080/' };
  for (const status of [502, 503, 504])
    await expect(toQuestion(page, answering(status), measured).ask()).rejects.toMatchObject({
      code: 'no-answer',
      message: `status ${status}`,
    });
  expect(await toQuestion(page, answering(404), measured).ask()).toMatchObject({ holds: false });
  // With its data, an application that fails has answered. Without any, it may still be creating its tables.
  const failing = toQuestion(page, answering(500), measured);
  expect(await failing.ask()).toMatchObject({ holds: false, found: 'status 500' });
  await expect(failing.askWithoutData?.()).rejects.toMatchObject({ code: 'page-failed' });
  expect(await toQuestion({ ...page, status: 503 }, answering(503), measured).ask()).toMatchObject({
    holds: true,
  });
});

test.for([
  [['/srv/themes'], '/srv/themes/*.css', true],
  [['/srv/themes/dark'], '/srv/themes/*.css', true],
  [['/srv/theme'], '/srv/themes/*.css', false],
  [['shop_web-var-data'], 'web:/var/data/2026/*.jpg', true],
  [[], '/srv/themes/*.css', false],
] as const)('of files copied to %j, %s sees only copies: %s', ([copied, files, expected]) => {
  const question = toQuestion({ files }, { ...session, copied }, { backupAt: new Date() });
  expect(question.seesOnlyCopies).toBe(expected);
});

test.for<[Parameters<typeof ask>[0], string]>([
  [
    { sql: 'select count(*) from users', in: 'db', database: 'wiki', 'at-least': 5 },
    'the result of `select count(*) from users` in the database wiki of the service `db` should be at least 5',
  ],
  [{ sql: 'select 1', in: 'db' }, 'the result of `select 1` in the service `db` should have a value'],
  [
    { http: ':8080/', contains: 'secret' },
    'the response to GET :8080/ should have status 200, and contain the text <redacted>',
  ],
  [{ tcp: ':8080' }, 'the address :8080 should accept connections'],
  [{ command: 'true', in: 'web' }, 'the command `true` in the service `web` should succeed'],
  [
    { command: 'count --password secret', in: 'web', equals: 3 },
    'the output of the command `count <redacted>` in the service `web` should be equal to 3',
  ],
  [{ count: '*', in: 'keys' }, 'the number of keys in the service `keys` should be at least 1'],
])('states %j as a sentence that repeats no secret', ([expectation, claim]) => {
  expect(ask(expectation).claim.replaceAll(/…[\da-f~]+/g, '<redacted>')).toBe(claim);
});
