// The volume backup companion: it stops what has its label, and what it stopped runs again, also when it is killed.
import { describe, expect, onTestFinished, test } from 'vitest';
import { volumeCompanion } from '../../../src/pipeline/backup/methods/volume/volume-companion.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import { useMethodLab } from '../../support/method-lab.ts';
import {
  destroy,
  entryOf,
  expectedLosses,
  findingOf,
  inVolume,
  lostAspects,
  readManifest,
  seed,
  startUser,
  stateOf,
} from '../../support/volumes.ts';

const companion = volumeCompanion();
const STOP = { 'docker-volume-backup.stop-during-backup': 'true' };

const site = useMethodLab('companion', async ({ volume }) => {
  await seed(volume('files'));
  await startUser(volume('files'), 'web', { labels: STOP });
});

const here = () => site.volume('').node.engine;
const web = () => stateOf(site.swarm, 'web');
const off = (service: string) =>
  waitUntil(`${service} to be stopped`, async () => {
    const { running } = await stateOf(site.swarm, service);
    return running === 0 ? { done: running } : { notYet: `${running} containers run` };
  });
const companions = (all: boolean) =>
  here().containers.list({ all, filters: { ancestor: [site.swarm.imageOf('companion')] } });

describe('what comes back', () => {
  test('loses exactly the declared aspects, and stops the service during the backup', async () => {
    const shop = site.volume('shop');
    const before = await seed(shop);
    onTestFinished(() => destroy(shop, 'shop'));
    await startUser(shop, 'shop', { labels: STOP });
    const service = await stateOf(site.swarm, 'shop');
    const [taken] = await Promise.all([companion.backup(shop, site.kept.writer), off('shop'), off('web')]);
    expect(taken['volume']).toBe('shop');
    const named = taken['stopped']?.map(({ what }) => what);
    expect(new Set(named)).toEqual(new Set(['service shop', 'service web']));
    expect(await stateOf(site.swarm, 'shop')).toEqual(service);
    expect(await companions(true)).toEqual([]);

    await destroy(shop, 'shop');
    await companion.restore(site.kept.reader(taken), shop);
    await startUser(shop, 'shop', { labels: STOP });
    const after = await readManifest(shop);
    expect(await lostAspects(before, after)).toEqual(await expectedLosses(companion, before));
    // Each name of a file with several names is now a separate file; no attribute is left.
    expect(await entryOf(after, 'links/hard-0')).not.toHaveProperty('links');
    expect(await entryOf(after, 'attributes/capability')).not.toHaveProperty('attributes');
  });

  test('does not stop a service without the label', async () => {
    await inVolume(site.volume('other'), ['touch', '/data/file']);
    await startUser(site.volume('other'), 'busy');
    onTestFinished(() => destroy(site.volume('other'), 'busy'));
    const containers = async () =>
      (await here().containers.list({ filters: { label: ['com.docker.swarm.service.name=busy'] } }))
        .map(({ Id }) => Id)
        .sort();
    const before = await containers();
    await companion.backup(site.volume('other'), site.kept.writer);
    expect(before).toHaveLength(2);
    expect(await containers()).toEqual(before);
  });
});

describe('what was stopped runs again', () => {
  test('when the companion is killed: the method starts it, and reports it', async () => {
    const service = await web();
    // Reading 4 GiB of holes takes a while.
    await inVolume(site.volume('files'), ['truncate', '--size=4G', '/data/holes']);
    onTestFinished(async () => {
      await inVolume(site.volume('files'), ['rm', '/data/holes']);
    });
    const killed = findingOf(companion.backup(site.volume('files'), site.kept.writer));
    await off('web');
    const [running] = await companions(false);
    await here().containers.kill(running?.Id ?? '');
    expect(await killed).toMatchObject({
      code: 'companion-failed',
      message: 'the backup sidecar exited with code 137 and left web stopped',
    });
    expect(await web()).toEqual(service);
    expect(await companions(true)).toEqual([]);
  });
});

describe('refuses', () => {
  test('a labelled global service', async () => {
    onTestFinished(() => destroy(site.volume('agents'), 'agent'));
    await startUser(site.volume('agents'), 'agent', { global: true, labels: STOP });
    const refused = await findingOf(companion.backup(site.volume('files'), site.kept.writer));
    expect(refused).toMatchObject({ code: 'not-pausable', message: expect.stringContaining('agent') });
  });
});
