// The files that a container wrote outside its mounts, on the containerd image store, which deletes images that containers still use.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { commandsAfter, type Ended, Hoster, type NewMachine } from '../support/machines.ts';
import { expectRollbackAfterPrune } from '../support/prune.ts';
import {
  builtWebWith,
  drillWith,
  FILES,
  layOut,
  leaveSwarm,
  REBUILD,
  rentWithImages,
  WEB_SOURCE,
  webWith,
} from '../support/small-project.ts';

const RESTORE = 'swarm-drill restore shop --yes --set-aside';
const STATE = '/var/lib/docker/swarm-drill/shop';
const ID = "docker inspect --format '{{.Id}}' shop-web-1";

describe("a container's own files", needs('root'), () => {
  let hoster: Hoster;
  let machine: NewMachine;
  const sh = (script: string): Promise<Ended> => machine.root.sh(`cd /srv/shop; ${script}`);
  const ok = (script: string): Promise<string> => machine.root.ok(`cd /srv/shop; ${script}`);
  const inWeb = (script: string): Promise<string> => ok(`docker exec shop-web-1 sh -ec "${script}"`);
  const archivesIn = (said: string): string[] => said.match(/\S+\/shop[-_]web\S+\.tar/g) ?? [];
  const readNotes = (archives: readonly string[]): Promise<string> =>
    ok(`for archive in ${archives.join(' ')}; do tar -xOf $archive opt/notes; done | sort`);
  const readSaved = (said: string): Promise<string> => readNotes(archivesIn(said).slice(-1));

  /** Runs the script while the disk has space for the record, but not for the files of the container. */
  const onFullDisk = (script: string): Promise<Ended> =>
    sh(`mkdir -p ${STATE}; rm -rf ${STATE}/python /tmp/state; cp -a ${STATE} /tmp/state
mount -t tmpfs -o size=$(($(du -sk /tmp/state | cut -f1) + 512))k tmpfs ${STATE}; cp -aT /tmp/state ${STATE}
trap 'umount --lazy ${STATE}' EXIT; ${script}`);

  beforeAll(async () => {
    hoster = await Hoster.open();
    machine = await rentWithImages(hoster, 'containerd');
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  describe('after its image was rebuilt', () => {
    let restored: string;

    /** The script must fail, and leave the container in place. */
    async function failOnFullDisk(script: string): Promise<Ended> {
      const id = await ok(`${REBUILD} >/dev/null; ${ID}`);
      const ended = await onFullDisk(script);
      expect(await ok(ID), ended.said).toBe(id);
      return ended;
    }

    beforeAll(async () => {
      await layOut(machine, {
        ...WEB_SOURCE,
        'compose.yml': { services: { web: builtWebWith('uploads:/media') }, volumes: { uploads: {} } },
        'drills/shop.drill.yml': drillWith({ uploads: FILES }),
      });
      await ok(`${REBUILD}; docker compose up --detach`);
      await inWeb('echo precious >/opt/notes; echo mine >/media/mine; head -c 1M /dev/urandom >/opt/big');
    });

    test('stay in the container if the disk is full', async () => {
      const { exitCode, said } = await failOnFullDisk(RESTORE);
      expect(exitCode, said).toBe(2);
      expect(said).toMatch(/disk is full: could not save the files that container shop-web-1 wrote/);
      await ok('docker container prune --force');
      expect(await inWeb('cat /opt/notes /media/mine')).toBe('precious\nmine');
    });

    test('are saved by a restore', async () => {
      await inWeb(`rm /version; touch /opt/.wh.draft /opt/caf$(printf '\\351') /opt/${'long'.repeat(40)}
python3 -B -c 'import socket, sys; socket.socket(socket.AF_UNIX).bind(sys.argv[1])' /opt/socket`);
      restored = await ok(RESTORE);
      expect(await readSaved(restored)).toBe('precious');
      expect(await ok(`tar -tf ${archivesIn(restored)[0]} | grep -c -e caf -e long -e .wh.draft`)).toBe('3');
    });

    test('stay in the container if a rollback cannot save them', async () => {
      await inWeb('echo later >/opt/notes; head -c 1M /dev/urandom >/opt/big');
      expect(await failOnFullDisk(commandsAfter(restored, 'old state back'))).toMatchObject({
        exitCode: 1,
        said: expect.stringContaining('could not save the files that container shop-web-1 wrote'),
      });
    });

    test('are saved by a rollback', async () => {
      const rolledBack = await ok(commandsAfter(restored, 'old state back'));
      expect(await readSaved(rolledBack)).toBe('later');
      expect(rolledBack).toContain(archivesIn(restored)[0]);
      expect(await inWeb('ls /media')).toBe('mine');
    });
  });

  test('are saved separately for a running and a stopped replica whose long names differ only at the end', async () => {
    const service = 'web'.padEnd(240, '-long');
    await layOut(machine, {
      'compose.yml': {
        services: { web: webWith('uploads:/media'), [service]: { ...webWith(), scale: 2 } },
        volumes: { uploads: {} },
      },
      'drills/shop.drill.yml': drillWith({ uploads: FILES }),
    });
    const write = (text: string): Promise<string> =>
      ok(`for n in 1 2; do docker exec shop-${service}-$n sh -c "echo ${text} $n >/opt/notes"; done`);
    await ok('docker compose up --detach');
    await write('precious');
    const said = await ok(`docker stop shop-${service}-2; ${RESTORE}`);
    expect(await readNotes(archivesIn(said))).toBe('precious 1\nprecious 2');

    await write('later');
    const rolledBack = await ok(commandsAfter(said, 'old state back'));
    expect(await readNotes(archivesIn(rolledBack).slice(-2))).toBe('later 1\nlater 2');
  });

  test('make a restore refuse a container that Docker deletes when it stops, and a rollback saves them first', async () => {
    await layOut(machine, {
      'compose.yml': { services: { web: webWith('uploads:/media') }, volumes: { uploads: {} } },
      'drills/shop.drill.yml': drillWith({ uploads: FILES }),
    });
    const startCopy = 'docker run --detach --rm --init --name shop-web-copy copy sleep 600';
    // The image inherits the labels of the service.
    await ok(`docker compose up --detach; docker commit shop-web-1 copy; ${startCopy}`);
    expect(await sh(RESTORE)).toMatchObject({
      exitCode: 64,
      said: expect.stringMatching(/container shop-web-copy: .*Docker deletes it when it stops/),
    });

    const rollback = commandsAfter(await ok(`docker rm --force shop-web-copy; ${RESTORE}`), 'old state back');
    await ok(`${startCopy}; docker exec shop-web-copy sh -c 'echo later >/opt/notes'`);
    expect(await readSaved(await ok(rollback))).toBe('later');
  });

  test('stay in a container that --only merely stops, although the restored server depends on it', async () => {
    await layOut(machine, {
      ...WEB_SOURCE,
      'compose.yml': {
        services: { web: builtWebWith(), store: { ...webWith('data:/media'), depends_on: ['web'] } },
        volumes: { data: {} },
      },
      'drills/shop.drill.yml': drillWith(
        { store: { load: '/files/1.txt', with: 'cp "$BACKUP" /media/1.txt' } },
        { expect: [{ http: 'store:8080/1.txt' }] },
      ),
    });
    await ok(`${REBUILD}; docker compose up --detach`);
    await inWeb('echo precious >/opt/notes');
    expect(await ok(`${REBUILD}; ${RESTORE} --only store`)).toContain('remove the copy of the backup');
    expect(await inWeb('cat /opt/notes')).toBe('precious');
  });

  test('are saved from a swarm task whose image was rebuilt', async ({ onTestFinished }) => {
    const { image, init, command, volumes } = builtWebWith('uploads:/media');
    const web = { image, init, command, volumes, deploy: { endpoint_mode: 'dnsrr' } };
    await layOut(machine, {
      ...WEB_SOURCE,
      'compose.yml': { services: { web: builtWebWith() } },
      'stack.yml': { services: { web }, volumes: { uploads: {} } },
      'drills/shop.drill.yml': drillWith(
        { uploads: FILES },
        { compose: undefined, stack: { shop: '../stack.yml' } },
      ),
    });
    onTestFinished(() => leaveSwarm(machine));
    await ok(`${REBUILD}; docker swarm init; docker stack deploy --resolve-image never -c stack.yml shop
timeout 60 sh -c 'until docker ps | grep shop_web; do sleep 0.5; done'
docker exec $(docker ps -qf name=shop_web) sh -c 'echo precious >/opt/notes'`);
    const said = await ok(`${REBUILD}; ${RESTORE}`);
    expect(await readSaved(said)).toBe('precious');

    await ok(`docker exec $(docker ps -qf name=shop_web) sh -c 'echo later >/opt/notes'`);
    const rolledBack = await ok(`${REBUILD}; ${commandsAfter(said, 'old state back')}`);
    expect(await readSaved(rolledBack)).toBe('later');
  });

  test('survive a prune of all images with the other data that was set aside, and the rollback works', () =>
    expectRollbackAfterPrune(machine));
});
