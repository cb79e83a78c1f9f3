// Each entry of the corpus of stacks is deployed as users deploy, backed up, rebuilt on another swarm, compared, and changed by hand.
import { createReadStream } from 'node:fs';
import { afterAll, afterEach, beforeAll, expect, inject, test } from 'vitest';
import { inventoryMatches } from '../../../src/pipeline/verify/baseline/inventory.ts';
import { gitStack } from '../../../src/pipeline/backup/methods/stack/git-stack/git-stack.ts';
import { createAgeIdentity, sealSecrets } from '../../../src/pipeline/backup/methods/stack/sealed-secrets.ts';
import { serviceExport } from '../../../src/pipeline/backup/methods/stack/service-export/service-export.ts';
import type { InventoryKind } from '../../../src/lab/swarm/inventory.ts';
import { describeError } from '../../../src/support/errors.ts';
import { runProgram } from '../../../src/support/program/command.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import { Scope } from '../../../src/support/scope.ts';
import { Site } from '../../../src/lab/swarm/site.ts';
import { Swarm } from '../../../src/lab/swarm/swarm.ts';
import { createGitRepository, type GitRepository } from '../../support/git-repository.ts';
import { openArtifactStore } from '../../support/artifact-store.ts';
import { startRegistry } from '../../support/registry.ts';
import { corpusEntries, type CorpusEntry } from './entries.ts';

const STACK = 'shop';
const KINDS: readonly InventoryKind[] = ['services', 'networks', 'configs', 'secrets', 'published ports'];

/** Removes the stack and everything that an entry creates next to it. */
const EMPTY = `docker service ls --quiet | xargs -r docker service rm
docker secret ls --quiet | xargs -r docker secret rm
docker config ls --quiet | xargs -r docker config rm
docker network ls --quiet --filter type=custom --filter scope=swarm --format '{{.Name}}' | grep -vx ingress | xargs -r docker network rm
docker volume ls --quiet | xargs -r docker volume rm
rm -rf /srv/*`;

const scope = new Scope();
let old: Swarm;
let fresh: Swarm;
beforeAll(async () => {
  [old, fresh] = await Promise.all([startDrained('corpus-old'), startDrained('corpus-fresh')]);
  await startRegistry(old, await old.manager());
});
afterEach(async () => {
  const empty = (swarm: Swarm) =>
    waitUntil('an empty swarm', async () => ({ done: await onManager(swarm, EMPTY) }));
  await Promise.all([old, fresh].map(empty));
});
afterAll(() => scope[Symbol.asyncDispose]());

/** No task starts on a drained node: what a service asks for is compared, and nothing has to become healthy. */
async function startDrained(drill: string): Promise<Swarm> {
  const site = await Site.open({ lab: inject('lab'), run: `corpus-${process.pid}`, drill, scope });
  const swarm = await Swarm.start(site, { managers: 1, workers: 0 });
  await onManager(swarm, 'docker node update --availability drain manager-1');
  return swarm;
}

const onManager = async (swarm: Swarm, script: string): Promise<string> =>
  (await swarm.manager()).exec(['sh', '-euc', script]);

test.for(corpusEntries())('$name', async (entry) => {
  await using repository = await createGitRepository(entry.contents);
  if (entry.files) {
    await runProgram('sh', ['-euc', entry.files], { cwd: repository.directory });
    await repository.commit({});
  }
  if (entry.before) await onManager(old, entry.before);
  if (entry.target) await onManager(fresh, entry.target);
  await deployAsUsersDo(entry, repository, old);

  expect(await backupError(entry, repository, old), 'the deployed stack').toBe('no error');
  const baseline = await old.inventory();
  await rebuild();
  const restored = await inventoryMatches(fresh, baseline, { kinds: KINDS }).observe();
  expect(restored, 'the rebuilt stack').toMatchObject({ differences: [] });
  expect(restored).toMatchObject({ compared: expect.toSatisfy((compared: number) => compared > 1) });

  await onManager(old, entry.change);
  const refusal = await backupError(entry, repository, old);
  for (const pattern of entry.finds.split('\n'))
    expect.soft(refusal, 'after the changes').toMatch(new RegExp(pattern));
});

/** With the registry asked for digests, from a copy of the work tree on the manager. */
async function deployAsUsersDo(entry: CorpusEntry, repository: GitRepository, swarm: Swarm): Promise<void> {
  const tar = `${repository.directory}.tar`;
  await runProgram('tar', ['-c', '-f', tar, '-C', repository.directory, '--exclude=./.git', '.']);
  const manager = await swarm.manager();
  await manager.exec(['sh', '-euc', `mkdir -p /srv/${STACK}; tar -x -C /srv/${STACK}`], {
    input: createReadStream(tar),
  });
  const files = entry.compose.split('\n').map((file) => `-c ${file}`);
  await onManager(
    swarm,
    `cd /srv/${STACK}; if [ -f .env ]; then set -a; . ./.env; fi
    docker stack deploy --detach=true ${files.join(' ')} ${STACK}`,
  );
}

/** Returns the error of a backup; `no error` if it accepts the stack. */
async function backupError(entry: CorpusEntry, { directory }: GitRepository, swarm: Swarm): Promise<string> {
  await using store = await openArtifactStore();
  const source = {
    swarm,
    stack: STACK,
    directory,
    compose: entry.compose.split('\n'),
    ...('.env' in entry.contents ? { env: '.env' } : {}),
  };
  return await gitStack()
    .backup(source, store.writer)
    .then(() => 'no error', describeError);
}

/** Values of secrets can't be compared, so any will do. */
async function rebuild(): Promise<void> {
  await using store = await openArtifactStore();
  const metadata = await serviceExport().backup(old, store.writer);
  const secrets = await (await old.manager()).engine.secrets.list();
  const values = new Map(secrets.map(({ Spec }) => [Spec.Name, Buffer.from('value')]));
  const { identity, recipient } = await createAgeIdentity();
  await serviceExport().restore(store.reader(metadata), {
    swarm: fresh,
    secrets: { sealed: () => sealSecrets(values, recipient), identity: async () => identity },
  });
}
