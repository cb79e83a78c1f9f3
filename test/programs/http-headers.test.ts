// An `http` expectation that signs in: what a server gets, and what is refused before anything starts.
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { recordedText } from '../../src/support/redaction/shown-text.ts';
import type { ToolOptions } from '../../src/lab/tool-container.ts';
import type { Session } from '../../src/pipeline/deploy/session.ts';
import { BackupDrill, TEXT_FIELDS } from '../../src/project/drill-file/definition.ts';
import { toQuestion } from '../../src/pipeline/verify/expect/questions.ts';
import { findMachineNeeds } from '../../src/pipeline/plan/machine-needs.ts';
import { describeError } from '../../src/support/errors.ts';
import { parseYaml } from '../../src/support/yaml.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { swarmDrillWith } from '../support/program.ts';
import { readFiles } from '../unit/project/compose/files.ts';

const TOKEN = 'c0ffee-4711-tulip';

let base: string;
beforeEach(async () => {
  base = await mkdtemp(join(tmpdir(), 'swarm-drill-headers-'));
  vi.stubEnv('SHOP_TOKEN', TOKEN);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(base, { recursive: true });
});

const textWith = (headers: string, port = 80): string =>
  `stack: { shop: shop.yml }\nexpect:\n  - http: ':${port}/me'\n    headers: ${headers}\n`;

const drillWith = (headers: string, port?: number): BackupDrill =>
  parseYaml(BackupDrill, textWith(headers, port), { name: 'shop.drill.yml', hint: '', texts: TEXT_FIELDS });

/** Asks a server twice, with the tool on this machine. @returns the last request's headers, and what others may see of the question */
async function ask(headers: string) {
  let received: NodeJS.Dict<string[]> = {};
  await using server = createServer((request, response) => {
    received = request.headersDistinct;
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  let visible = '';
  const startTool = async ({ input, ...tool }: ToolOptions) => {
    visible += JSON.stringify(tool);
    const [program = '', ...args] = tool.argv;
    const { stdout, stderr, exitCode } = await execa(program, args, { input: input ?? '', reject: false });
    return { io: new PassThrough().end(`${stdout}\n`), stderr: () => stderr, exitCode: async () => exitCode };
  };
  const engine = { containers: { inspect: async () => ({ NetworkSettings: {} }) } };
  const session = {
    swarm: { taskContainer: async () => ({ node: { name: 'manager-1', startTool, engine }, id: 'web' }) },
    stacks: [await readFiles({ 'shop.yml': `services: { web: { image: web, ports: ['${port}:80'] } }` })],
    leftOut: new Set(),
  } as unknown as Session;
  const [expectation] = drillWith(headers, port).expect;
  if (!expectation) throw new Error('no expectation');
  const question = toQuestion(expectation, session, { backupAt: new Date(), base });
  expect(await question.ask()).toMatchObject({ holds: true });
  await question.askWithoutData?.();
  return { received, visible, name: question.name.replace(`:${port}`, '') };
}

test('sends each kind of value, and has none in an argument or in its name', async () => {
  const { received, visible, name } = await ask(`{
      Authorization: { prefix: Bearer, env: SHOP_TOKEN }, Cookie: { prefix: session=, env: SHOP_TOKEN },
      X-Key: { command: 'echo >>runs; echo $SHOP_TOKEN' }, X-Version: 1.10, X-User: Zoë, host: shop.example }`);
  expect(received).toMatchObject({
    authorization: [`Bearer ${TOKEN}`],
    cookie: [`session=${TOKEN}`],
    'x-key': [TOKEN],
    'x-version': ['1.10'],
    'x-user': [Buffer.from('Zoë').toString('latin1')],
    host: ['shop.example'],
  });
  expect(visible + name).not.toMatch(new RegExp(`${TOKEN}|shop\\.example`));
  expect(await readFile(join(base, 'runs'), 'utf8')).toBe('\n');
});

test('the same page with another value is another question', async () => {
  const [one, other] = [await ask('{ X-User: anna }'), await ask('{ X-User: ben }')];
  expect(one.name).toMatch(/^\/me answers with status 200, when asked with X-User …/);
  expect(other.name).not.toBe(one.name);
  expect(one.received['host']).toEqual(['web']);
});

test.for([
  ['a last line break', Buffer.from(`${TOKEN}\n`)],
  ['a byte order mark and CRLF', Buffer.from(`\ufeff${TOKEN}\r\n`)],
  ['UTF-16', Buffer.from(`\ufeff${TOKEN}\r\n`, 'utf16le')],
] as const)('takes the token from a file with %s', async ([, content]) => {
  await writeFile(join(base, 'token'), content);
  const { received } = await ask('{ Authorization: { prefix: token, file: token } }');
  expect(received['authorization']).toEqual([`token ${TOKEN}`]);
});

test.for([
  ['{ X-Key: { env: NO_SUCH_TOKEN } }', 'header X-Key: the variable NO_SUCH_TOKEN is not set'],
  ['{ X-Key: { file: gone } }', 'header X-Key: cannot read its value from the file "gone"'],
  ['{ X-Key: { command: echo; echo } }', 'header X-Key has an empty value'],
  ['{ X-Key: { command: echo $SHOP_TOKEN; echo user } }', 'header X-Key has a line break in its value'],
  [`{ X-Key: "${TOKEN}\\rX-Other: 1" }`, 'header X-Key has a line break in its value'],
  [`{ X-Key: "${TOKEN}\\e" }`, 'header X-Key has a control character in its value'],
  [`{ X-Key:${TOKEN} }`, `a header name can't contain ":" (found after "X-Key")`],
  [`{ X Key: ${TOKEN} }`, `a header name can't contain " " (found after "X")`],
  [`'X-Key: ${TOKEN}'`, 'expect[0].headers: expected a mapping'],
  ['{ Host: a, host: b }', 'host is set twice'],
  ['{ X-Key: { env: SHOP_TOKEN, before: Bearer } }', 'unknown field `before`'],
] as const)('refuses %s with the cause, and without the value', async ([headers, reason]) => {
  const error: unknown = await ask(headers).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ blame: 'usage', message: expect.stringContaining(reason) as string });
  expect(describeError(error) + recordedText('shop.drill.yml', textWith(headers), true)).not.toContain(TOKEN);
});

test('validate finds a value that is missing', async () => {
  await using shop = await Shop.open();
  await shop.write('shop.yml', "services: { web: { image: web, ports: ['80:80'] } }");
  await shop.write('shop.drill.yml', textWith('{ X-Key: { file: token } }'));
  const env = { DOCKER_HOST: `unix://${join(base, 'no-engine.sock')}` };
  expect(await swarmDrillWith(env, 'validate', join(shop.path, 'shop.drill.yml'))).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining(
      'HTTP expectation ":80/me", request header X-Key: cannot read its value from the file "token"',
    ) as string,
  });
});

test('a job needs the variables and files of the headers', async () => {
  const drill = drillWith(
    '{ A: { prefix: Bearer, env: SHOP_TOKEN }, B: { file: token }, Host: shop.example }',
  );
  expect(await findMachineNeeds(drill, base)).toMatchObject({
    variables: ['SHOP_TOKEN'],
    files: [join(base, 'token')],
  });
});
