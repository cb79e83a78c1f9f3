// The files that a container wrote outside its mounts, on the containerd image store, which deletes images that containers still use.
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { commandsAfter, type Ended, Hoster, type NewMachine } from '../support/machines.ts';
import {
  builtWebWith,
  drillWith,
  FILES,
  layOut,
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

  beforeEach(async () => {
    await layOut(machine, {
      ...WEB_SOURCE,
      'compose.yml': { services: { web: builtWebWith('uploads:/media') }, volumes: { uploads: {} } },
      'drills/shop.drill.yml': drillWith({ uploads: FILES }),
    });
    await ok(`${REBUILD}; docker compose up --detach`);
    await inWeb('echo precious >/opt/notes; echo mine >/media/mine; head -c 1M /dev/urandom >/opt/big');
  });

  test('are saved by a restore and by its rollback after the image was rebuilt', async () => {
    await inWeb(`rm /version; touch /opt/.wh.draft /opt/caf$(printf '\\351') /opt/${'long'.repeat(40)}
python3 -B -c 'import socket, sys; socket.socket(socket.AF_UNIX).bind(sys.argv[1])' /opt/socket`);
    const said = await ok(`${REBUILD}; ${RESTORE}`);
    expect(await readSaved(said)).toBe('precious');
    expect(await ok(`tar -tf ${archivesIn(said)[0]} | grep -c -e caf -e long -e .wh.draft`)).toBe('3');

    await inWeb('echo later >/opt/notes');
    const rolledBack = await ok(`${REBUILD}; ${commandsAfter(said, 'old state back')}`);
    expect(await readSaved(rolledBack)).toBe('later');
    expect(rolledBack).toContain(archivesIn(said)[0]);
    expect(await inWeb('ls /media')).toBe('mine');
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

  test.for([
    ['its image exists', 'true'],
    ['its image was rebuilt', REBUILD],
  ])('stay in the container if the disk is full and %s', async ([, prepare]) => {
    const id = await ok(`${prepare} >/dev/null; ${ID}`);
    const { exitCode, said } = await onFullDisk(RESTORE);
    expect(exitCode, said).toBe(2);
    expect(said).toMatch(/disk is full: could not save the files that container shop-web-1 wrote/);
    expect(await ok(`docker container prune --force >/dev/null; ${ID}`)).toBe(id);
    expect(await inWeb('cat /opt/notes /media/mine')).toBe('precious\nmine');
    expect(await readSaved(await ok(RESTORE))).toBe('precious');
  });

  test('stay in the container if a rollback cannot save them', async () => {
    const rollback = commandsAfter(await ok(RESTORE), 'old state back');
    await inWeb('echo later >/opt/notes; head -c 1M /dev/urandom >/opt/big');
    const id = await ok(ID);
    expect(await onFullDisk(rollback)).toMatchObject({
      exitCode: 1,
      said: expect.stringContaining('could not save the files that container shop-web-1 wrote'),
    });
    expect(await ok(ID)).toBe(id);
    expect(await readSaved(await ok(rollback))).toBe('later');
  });

  test('make the restore refuse a container of the project that Docker deletes when it stops', async () => {
    // The image inherits the labels of the service.
    await ok('docker commit shop-web-1 copy; docker run --detach --rm --init --name reader copy sleep 600');
    expect(await sh(RESTORE)).toMatchObject({
      exitCode: 64,
      said: expect.stringMatching(/container reader: .*Docker deletes it when it stops/),
    });
  });

  test('are saved by a rollback before it stops a container that Docker then deletes', async () => {
    const rollback = commandsAfter(await ok(RESTORE), 'old state back');
    await ok(`docker commit shop-web-1 copy; docker run --detach --rm --init --name shop-web-copy copy sleep 600
docker exec shop-web-copy sh -c 'echo later >/opt/notes'`);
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
    await ok('docker compose up --detach');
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
    onTestFinished(() => ok('docker stack rm shop; docker swarm leave --force').then(() => undefined));
    await ok(`docker swarm init; docker stack deploy --resolve-image never -c stack.yml shop
timeout 60 sh -c 'until docker ps | grep shop_web; do sleep 0.5; done'
docker exec $(docker ps -qf name=shop_web) sh -c 'echo precious >/opt/notes'`);
    const said = await ok(`${REBUILD}; ${RESTORE}`);
    expect(await readSaved(said)).toBe('precious');

    await ok(`docker exec $(docker ps -qf name=shop_web) sh -c 'echo later >/opt/notes'`);
    const rolledBack = await ok(`${REBUILD}; ${commandsAfter(said, 'old state back')}`);
    expect(await readSaved(rolledBack)).toBe('later');
  });
});
