// Backups that fail half-way, because of the vault or of Ctrl-C: what they stopped or created is as before, the first cause is reported,
// and the next backup is complete.
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { dockerCp } from '../../../src/pipeline/backup/methods/volume/docker-cp.ts';
import { swarmState } from '../../../src/pipeline/backup/methods/swarm/swarm-state.ts';
import { Vault } from '../../../src/lab/vault/vault.ts';
import { volumeArchive } from '../../../src/pipeline/backup/methods/volume/volume-archive.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import { Scope } from '../../../src/support/scope.ts';
import {
  CAPACITY,
  CTRL_C,
  pauseTransfer,
  runIntoTrouble,
  resumeTransfer,
  MEBIBYTES,
  type Trouble,
  VAULT_FULL,
  VAULT_UNREACHABLE,
} from '../../support/trouble.ts';
import {
  findingOf,
  inVolume,
  openTestSite,
  seed,
  startUser,
  stateOf,
  type TestSite,
} from '../../support/volumes.ts';

interface Subject {
  readonly name: string;
  readonly keep: () => Promise<unknown>;
  /** How many containers of the service run while the data is transferred; not checked for a stopped swarm. */
  readonly runningDuring?: number;
}

/** The name of the volume, and of the service that uses it. */
const SERVICE = 'files';

const STOPPED_COPY: Subject = {
  name: 'docker cp, while stopped',
  runningDuring: 0,
  keep: () => vault.keep(dockerCp({ whileStopped: true }), on(SERVICE)),
};
const SWARM_STATE: Subject = { name: swarmState().name, keep: () => vault.keep(swarmState(), site.swarm) };

/** Each trouble once. Of the methods of volumes, only docker cp keeps its service stopped during the transfer. */
const ROWS: readonly (Subject & { readonly trouble: Trouble })[] = [
  { ...STOPPED_COPY, trouble: VAULT_UNREACHABLE },
  { ...STOPPED_COPY, trouble: CTRL_C },
  { ...SWARM_STATE, trouble: VAULT_FULL },
];

const scope = new Scope();
let site: TestSite;
let vault: Vault;
const on = (name: string) => site.volume(name);

beforeAll(async () => {
  site = await openTestSite('unharmed');
  vault = await Vault.open(site.swarm.site, scope, () => undefined, { capacity: CAPACITY });
  const { node } = on('');
  // Enough data to be interrupted half-way.
  await node.exec([
    'sh',
    '-c',
    `head -c ${MEBIBYTES}M /dev/urandom >/var/lib/docker/swarm/certificates/ballast`,
  ]);
  await seed(on(SERVICE), { files: 1, largeMiB: MEBIBYTES });
  await startUser(on(SERVICE), SERVICE);
});
afterAll(async () => {
  await scope[Symbol.asyncDispose]();
  await site[Symbol.asyncDispose]();
});
beforeEach(() => vault.host.exec(['sh', '-c', 'rm -rf /vault/stream/*']));

test.for(ROWS)('$name: $trouble.name half-way', async ({ keep, runningDuring, trouble }) => {
  const before = await everything();
  const error = await runIntoTrouble(trouble, vault, keep, async () => {
    if (runningDuring !== undefined) await runs(SERVICE, runningDuring);
  });
  expect(error).toMatchObject(matching(trouble.expected));
  expect(await everything()).toEqual(before);

  await keep();
  expect(await everything()).toEqual(before);
});

test('reports the name of a file that shrinks while tar reads it, and stores nothing', async () => {
  await seed(on('shrinking'), { files: 1, largeMiB: MEBIBYTES });
  const torn = findingOf(vault.keep(volumeArchive(), on('shrinking')));
  await pauseTransfer(vault);
  await inVolume(on('shrinking'), ['truncate', '--size=1M', '/data/large']);
  await resumeTransfer(vault);
  expect(await torn).toMatchObject({
    code: 'tar-failed',
    output: expect.stringMatching(/large: File shrank by/),
  });
  expect(await vault.host.exec(['find', '/vault/stream', '-type', 'f'])).toBe('');
});

/** Returns what a backup must leave unchanged. */
async function everything(): Promise<object> {
  const { engine } = on('').node;
  const members = (await site.swarm.members()).map(({ Status, ManagerStatus }) => [
    Status.State,
    ManagerStatus?.Reachability,
  ]);
  return {
    service: await stateOf(site.swarm, SERVICE),
    members,
    volumes: (await engine.volumes.list()).map(({ Name }) => Name).sort(),
    helpers: await helpers(),
  };
}

/** Waits, since the containers may start a moment after the replicas were restored. */
const runs = (service: string, expected: number): Promise<true> =>
  waitUntil(`${expected} containers of ${service}`, async () => {
    const { running } = await stateOf(site.swarm, service);
    return running === expected ? { done: true } : { notYet: `${running} run` };
  });

/** Returns the containers outside of any service, once the engine has removed those that remove themselves. */
const helpers = (): Promise<string[]> =>
  waitUntil('the helper containers to be gone', async () => {
    const all = await on('').node.engine.containers.list({ all: true });
    const left = all.filter(({ Labels }) => !Labels['com.docker.swarm.service.id']);
    return left.length === 0
      ? { done: [] }
      : { notYet: left.map(({ Image, Id }) => `${Image} ${Id}`).join('; ') };
  });

const matching = (expected: object): object =>
  Object.fromEntries(
    Object.entries(expected).map(([key, value]) => [
      key,
      value instanceof RegExp ? expect.stringMatching(value) : (value as unknown),
    ]),
  );
