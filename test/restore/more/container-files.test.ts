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
const CONTENT = '/var/lib/containerd/io.containerd.content.v1.content';
const ID = "docker inspect --format '{{.Id}}' shop-web-1";

describe("a container's own files", needs('root'), () => {
  let hoster: Hoster;
  let machine: NewMachine;
  const sh = (script: string): Promise<Ended> => machine.root.sh(`cd /srv/shop; ${script}`);
  const ok = (script: string): Promise<string> => machine.root.ok(`cd /srv/shop; ${script}`);
  const inWeb = (script: string): Promise<string> => ok(`docker exec shop-web-1 sh -ec "${script}"`);
  const imageIn = (said: string): string => /swarm-drill-aside:shop[-_]web\S+/.exec(said)?.[0] ?? 'none';
  const readSaved = (said: string): Promise<string> =>
    ok(`docker run --rm --pull never ${imageIn(said)} cat /opt/notes`);

  /** Runs the script while the disk with the images has no space for another layer. */
  const onFullDisk = (script: string): Promise<Ended> =>
    sh(`mkdir -p ${CONTENT}/ingest; mount -t tmpfs -o size=64k tmpfs ${CONTENT}/ingest
trap 'umount --lazy ${CONTENT}/ingest' EXIT; ${script}`);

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
    await inWeb(`rm /version; touch /opt/caf$(printf '\\351') /opt/${'long'.repeat(40)}
python3 -B -c 'import socket, sys; socket.socket(socket.AF_UNIX).bind(sys.argv[1])' /opt/socket`);
    const said = await ok(`${REBUILD}; ${RESTORE}`);
    expect(await readSaved(said)).toBe('precious');
    expect(said).toMatch(/their images no longer exist.*: shop-web-1/);

    await inWeb('echo later >/opt/notes');
    const rolledBack = await ok(`${REBUILD}; ${commandsAfter(said, 'old state back')}`);
    expect(await readSaved(rolledBack)).toBe('later');
    expect(rolledBack).toContain(imageIn(said));
    expect(await inWeb('ls /media')).toBe('mine');
  });

  test('are saved separately for replicas whose long names differ only at the end', async () => {
    const service = 'web'.padEnd(100, '-long');
    await layOut(machine, {
      'compose.yml': {
        services: { web: webWith('uploads:/media'), [service]: { ...webWith(), scale: 2 } },
        volumes: { uploads: {} },
      },
      'drills/shop.drill.yml': drillWith({ uploads: FILES }),
    });
    const write = (text: string): Promise<string> =>
      ok(`for n in 1 2; do docker exec shop-${service}-$n sh -c "echo ${text} $n >/opt/notes"; done`);
    const read = (images: RegExpMatchArray | null): Promise<string> =>
      ok(
        `for image in ${images?.join(' ')}; do docker run --rm --pull never $image cat /opt/notes; done | sort`,
      );
    await ok('docker compose up --detach');
    await write('precious');
    const said = await ok(RESTORE);
    expect(await read(said.match(/swarm-drill-aside:shop-web-long\S+/g))).toBe('precious 1\nprecious 2');

    await write('later');
    const rolledBack = await ok(commandsAfter(said, 'old state back'));
    expect(await read(rolledBack.match(/swarm-drill-aside:shop-web-long\S+-rollback/g))).toBe(
      'later 1\nlater 2',
    );
  });

  test.for([
    ['its image exists', 'true'],
    ['its image was rebuilt', REBUILD],
  ])('stay in the container if the disk is full and %s', async ([, prepare]) => {
    const id = await ok(`${prepare} >/dev/null; ${ID}`);
    const { exitCode, said } = await onFullDisk(RESTORE);
    expect(exitCode, said).toBe(2);
    expect(said).toMatch(/disk is full: could not save the files that container shop-web-1 wrote/);
    expect(said).toContain('do not prune containers');
    expect(await ok(`${ID}; docker images --quiet swarm-drill-aside`)).toBe(id);
    await ok('docker start shop-web-1');
    expect(await inWeb('cat /opt/notes /media/mine')).toBe('precious\nmine');
    expect(await readSaved(await ok(RESTORE))).toBe('precious');
  });

  test('stay in the container if the saved image lacks one of them', async () => {
    // An import takes this name for the mark of a deleted file.
    await inWeb('echo draft >/opt/.wh.draft');
    const id = await ok(`${REBUILD} >/dev/null; ${ID}`);
    const { exitCode, said } = await sh(RESTORE);
    expect(exitCode, said).toBe(2);
    expect(said).toMatch(/container shop-web-1 wrote outside its mounts: its export lacks 1 file/);
    expect(await ok(`${ID}; docker images --quiet swarm-drill-aside`)).toBe(id);
    await ok(`${/`(docker rm .*)`/.exec(said)?.[1]}; ${RESTORE}`);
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
