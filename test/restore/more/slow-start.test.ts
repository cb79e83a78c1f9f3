// A real restore gives a service that is still starting until the RTO.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { slowService, STARTS } from '../../support/slow-service.ts';
import { Hoster, type NewMachine } from '../support/machines.ts';
import { DB, drillWith, DUMP, FILES, layOut, rentWithImages, VOLUMES } from '../support/small-project.ts';
import { found } from '../../../src/pipeline/verify/application/services/wording.ts';

describe('a restore with --only', needs('root'), () => {
  let hoster: Hoster;
  let machine: NewMachine;
  afterAll(() => hoster[Symbol.asyncDispose]());
  beforeAll(async () => {
    hoster = await Hoster.open();
    machine = await rentWithImages(hoster);
  });

  /** Restores everything, and then the database again, which restarts the application. */
  async function restoreDatabase(start: string, fields: object = {}) {
    await layOut(machine, {
      'compose.yml': {
        services: { db: { ...DB, volumes: ['db:/var/lib/postgresql/data'] }, web: slowService },
        volumes: { db: {}, media: {} },
      },
      'drills/shop.drill.yml': drillWith({ db: DUMP, media: FILES }, fields),
    });
    const restore = 'cd /srv/shop; swarm-drill restore --yes shop';
    await machine.root.ok(`${restore}; echo '${start}' >${VOLUMES}/shop_media/_data/start`);
    return machine.root.sh(`${restore} --only db --set-aside`);
  }

  test('waits for a slow application', async () => {
    const { exitCode, said } = await restoreDatabase(STARTS.slow);
    expect(exitCode, said).toBe(0);
  });

  test('fails when the RTO is over, if the application never listens', async () => {
    const { exitCode, said } = await restoreDatabase(STARTS.hangs, { rto: '50s' });
    expect(exitCode, said).toBe(1);
    const closed = { subject: 'web', port: 8080, passedDeadline: 'the RTO of 50.0 s', error: undefined };
    expect(said).toContain(found('port-not-listening', closed).text);
  });

  test('does not wait for the RTO if the application crashes', { timeout: 300_000 }, async () => {
    const { exitCode, said } = await restoreDatabase(STARTS.crashes, { rto: '4h' });
    expect(exitCode, said).toBe(1);
    expect(said).toContain('the database is of a newer version');
  });
});
