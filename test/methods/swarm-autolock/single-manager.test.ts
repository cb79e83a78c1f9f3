// A single autolocked manager is restored with its unlock key, also after its certificate has expired. Neither that key nor the passphrase
// of the file is ever where others could read it.
import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { clientAt } from '../../../src/lab/engine/connect.ts';
import type { Node } from '../../../src/lab/swarm/node/node.ts';
import { NODE_CERTIFICATE } from '../../../src/swarm-backup/file/node-key.ts';
import { expiredCertificateOf, useOwnRoot } from '../../support/expired-certificate.ts';
import { SecretListener } from '../../support/secret-listener.ts';
import {
  autolock,
  forge,
  killedAfter,
  onNode,
  openStage,
  type Outcome,
  outcomeOf,
  program,
  seedService,
  seenInside,
  servicesOf,
  type Stage,
} from '../../support/swarm-backup-stage.ts';

const phrase = randomBytes(18).toString('hex');
const otherPhrase = randomBytes(18).toString('hex');
const otherKey = `SWMKEY-1-${randomBytes(32).toString('base64').replace(/=$/, '')}`;

let stage: Stage;
let node: Node;
let value: string;
let key: string;
beforeAll(async () => {
  stage = await openStage('swarm-autolock');
  node = stage.swarm.node('manager-1');
  value = await seedService(stage.swarm, node);
  await useOwnRoot(node, node);
  key = await autolock(node);
  for (const [name, text] of Object.entries({ phrase, otherPhrase, key, otherKey }))
    await writeFile(stage.path(name), `${text}\n`);
  // A backup does not need the unlock key.
  expect(await stage.backup(node.volume, 'fresh.age')).toMatchObject({ exitCode: 0 });
  const expired = await expiredCertificateOf(node, node);
  await forge(stage, 'fresh.age', 'expired.age', {
    content: (path, bytes) => (path === NODE_CERTIFICATE ? Buffer.from(expired) : bytes),
  });
});
afterAll(() => stage[Symbol.asyncDispose]());

const args = (command: 'backup' | 'restore', phraseFile: string, keyFile: string): string[] => [
  ...[command, ...onNode(stage.site, node.volume), '--passphrase-file', stage.path(phraseFile)],
  ...[
    '--unlock-key-file',
    stage.path(keyFile),
    command === 'backup' ? '--output' : '--input',
    stage.path('one.age'),
  ],
  ...(command === 'backup' ? ['--overwrite'] : ['--yes', '--force']),
];
const call = (...of: Parameters<typeof args>): Promise<Outcome> => outcomeOf(program(args(...of)));
/** A backup has none: there is nothing to undo. */
const readLog = (): Promise<string> =>
  node.exec(['sh', '-c', 'if [ -e "$0" ]; then cat "$0"; fi', '/var/lib/docker/swarm-drill.json']);
const readUnlockKey = async (): Promise<string> =>
  (await node.exec(['docker', 'swarm', 'unlock-key', '--quiet'])).trim();

test('is restored with its unlock key, and shows no right or wrong key in arguments, environments, intent logs or output', async () => {
  const ears = SecretListener.open([clientAt(inject('lab').host)]);
  const logs: string[] = [];
  const outcomes: Outcome[] = [];
  {
    await using _listening = ears;
    outcomes.push(await call('backup', 'phrase', 'otherKey'), await call('backup', 'phrase', 'key'));
    logs.push(await readLog());
    await node.exec(['docker', 'service', 'rm', 'keeper']);
    outcomes.push(await call('restore', 'otherPhrase', 'key'), await call('restore', 'phrase', 'otherKey'));
    await killedAfter('unpack the copy', args('restore', 'phrase', 'key'));
    logs.push(await readLog());
    outcomes.push(await call('restore', 'phrase', 'key'));
    logs.push(await readLog());
  }
  const codes = outcomes.map(({ json }) => (json['error'] as { code: string } | undefined)?.code);
  expect(codes).toEqual(['wrong-unlock-key', undefined, 'wrong-key', 'wrong-unlock-key', undefined]);
  expect(logs[1]).toContain('"what":"restore"');
  expect(outcomes.at(-1)).toMatchObject({ exitCode: 0, json: { strategy: 'unlock key' } });
  expect(await servicesOf(node)).toEqual(['keeper']);
  expect(await seenInside(node)).toEqual([value, 'config of keeper']);
  expect(await readUnlockKey()).toBe(key);

  const places = {
    arguments: ears.arguments,
    environments: ears.environments,
    'engine inspections': ears.inspected,
    logs: logs.join('\n'),
    output: outcomes.map(({ json, stderr }) => `${JSON.stringify(json)}\n${stderr}`).join('\n'),
  };
  const secrets = { phrase, otherPhrase, key, otherKey };
  const seen = Object.entries(secrets).flatMap(([name, secret]) =>
    Object.entries(places)
      .filter(([, text]) => text.includes(secret) || text.includes(secret.replace('SWMKEY-1-', '')))
      .map(([place]) => `${name} in ${place}`),
  );
  expect(seen).toEqual([]);
  // The ears work: what was not secret was heard.
  expect(places.arguments).toContain(`--passphrase-file ${stage.path('phrase')}`);
});

test('is restored after its certificate has expired, and locked with a new key', async () => {
  const { exitCode, json, stderr } = await stage.restore(
    node.volume,
    'expired.age',
    ...['--yes', '--unlock-key-file', stage.path('key'), '--new-unlock-key-file', stage.path('new-key')],
  );
  expect(exitCode, stderr).toBe(0);
  expect(json).toMatchObject({ strategy: 'unsealed key', hasNewUnlockKey: true });
  expect(await seenInside(node)).toEqual([value, 'config of keeper']);
  expect(await readUnlockKey()).toBe((await readFile(stage.path('new-key'), 'utf8')).trim());
});
