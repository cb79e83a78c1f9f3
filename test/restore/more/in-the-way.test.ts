// What a real restore does with data that is there already, with a question, and with a check that fails.
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { commandsAfter, Hoster, INVENTORY, type NewMachine } from '../support/machines.ts';
import {
  backUp,
  COMPOSE,
  requireShop,
  RESTORE,
  startOver,
  stateOfShop,
  UPLOADS,
  useShop,
  writeShop,
} from '../support/shop.ts';
import { contentsFile, rememberContents } from '../../../src/pipeline/verify/trends/remembered.ts';

describe('a machine that is not empty', needs('root', 'restic'), () => {
  let hoster: Hoster;
  let machine: NewMachine;
  const everything = () =>
    machine.root.ok(
      `${INVENTORY}; find /srv /var/lib/docker/volumes/*/ -type f -exec md5sum {} + | sort | md5sum`,
    );

  async function expectRefusal(options: string, reason: RegExp): Promise<void> {
    const before = await everything();
    expect(await machine.ann.sh(`${RESTORE} --yes ${options}`)).toMatchObject({
      exitCode: 64,
      said: expect.stringMatching(reason),
    });
    expect(await everything()).toBe(before);
  }

  beforeAll(async () => {
    hoster = await Hoster.open();
    [machine] = await Promise.all([hoster.rent('new', 10), writeShop(hoster)]);
    await machine.ann.ok('docker load --input /mnt/tools.tar');
  });
  beforeEach(() => startOver(machine));
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('takes no stand-in for an image that can’t be had', async () => {
    await machine.ann.ok('sed -i /^images:/d /srv/shop/drills/shop.drill.yml');
    await expectRefusal('', /refused: image postgres:17: .*--offline disables registry access/);
  });

  test('asks at a terminal, and takes only yes; refuses the stopped project, and the way back leaves it stopped', async () => {
    const answering = (keys: string) =>
      machine.ann.sh(
        `: >~/typed; { until grep -q 'Type yes' ~/typed; do sleep 0.2; done; printf '${keys}'; sleep 1; } | script -qefc '${RESTORE}' ~/typed`,
      );
    const before = await everything();
    for (const keys of ['\\r', '\\003']) expect((await answering(keys)).exitCode).toBe(64);
    expect(await everything()).toBe(before);
    expect((await answering('yes\\r')).exitCode).toBe(0);
    await requireShop(machine);

    await useShop(machine);
    const state = await stateOfShop(machine);
    await machine.ann.ok(`${COMPOSE} stop`);
    await expectRefusal('', /refused: containers/);
    const said = await machine.ann.ok(`${RESTORE} --yes --set-aside`);
    await requireShop(machine);
    await machine.ann.ok(commandsAfter(said, 'old state back'));
    expect(await machine.ann.ok('docker ps -q')).toBe('');
    await machine.ann.ok('docker start shop-db-1 shop-web-1');
    expect(await stateOfShop(machine)).toBe(state);
  });

  test('refuses one file in one volume; keeps the link to another disk, and sets its data aside on that disk', async () => {
    await machine.root.ok(`docker volume create shop_uploads; touch ${UPLOADS}/.only`);
    await expectRefusal('', /refused: volume shop_uploads: has data/);
    await machine.root.ok(
      `mkdir /srv/disk; echo old >/srv/disk/old; ln -s /srv/disk "/srv/shop/paid bill's"`,
    );
    const said = await machine.root.ok(`${RESTORE} --yes --set-aside`);
    await requireShop(machine);
    expect(await machine.root.ok('ls -A /srv/disk; ls -A /srv/disk.aside-*')).toBe('2026\nold');
    await machine.root.ok(commandsAfter(said, 'old state back'));
    expect(await machine.root.ok('ls -A /srv/disk')).toBe('old');
    const left = `docker ps -aq; find ${UPLOADS} /var/lib/docker/volumes/shop_db -type f; [ ! -e /srv/shop/key.txt ]`;
    expect(await machine.root.ok(left)).toBe(`${UPLOADS}/.only`);
  });

  test('never sets a share aside, also one that the engine does not know yet; fills it when it is empty', async () => {
    // The engine mounts it as it would mount NFS.
    const share =
      '{ driver_opts: { type: overlay, device: overlay, o: "lowerdir=/srv/nas/l,upperdir=/srv/nas/u,workdir=/srv/nas/w" } }';
    await machine.root.ok(
      `mkdir -p /srv/nas/{l,u,w}; echo live >/srv/nas/u/1.bin; sed -i 's#uploads: {}#uploads: ${share}#' /srv/shop/compose.yml`,
    );
    await expectRefusal('--set-aside', /refused: volume shop_uploads: has data .*on a share/);
    await expectRefusal('--only uploads --set-aside', /refused: volume shop_uploads: has data .*on a share/);

    const { said } = await machine.ann.sh(`${RESTORE} --dry-run`);
    await machine.ann.ok(/This command deletes it: (.*)/.exec(said)?.[1] ?? 'false');
    await machine.root.ok(`${RESTORE} --yes; diff -r /mnt/production/uploads /srv/nas/u`);
  });

  test('refuses to stop a container that Docker would delete, and leaves the key of the store in its folder', async () => {
    await machine.ann.ok('docker run -d --rm --name other -v shop_uploads:/u python:3.13-slim sleep 600');
    await expectRefusal('--set-aside', /refused: container other: can write to the data/);
    await machine.ann.ok(
      `docker rm -f other; cd /srv/shop; mkdir "paid bill's"; mv backup.env paid*/; sed -i "s#\\.\\./backup.env#../paid bill's/backup.env#" drills/*.yml`,
    );
    expect(await machine.ann.ok(`${RESTORE} --yes >/dev/null 2>&1; ls -A paid*/`)).toBe('2026\nbackup.env');
  });

  test('refuses beside a stack that is called like the project', async () => {
    await machine.ann.ok(`docker load --input /mnt/shop.tar; docker swarm init
docker service create --quiet --no-resolve-image --init --name shop_db python:3.13-slim sleep 600`);
    await expectRefusal('--set-aside', /refused: container shop_db.*: belongs to a stack with the same name/);
    await machine.ann.ok('docker swarm leave --force');
  });

  test('names the last good backup after a drill has found a loss, and restores it with the printed --at', async () => {
    const good = new Date().toISOString();
    await hoster.write({ 'production/uploads/later.bin': 'x' });
    const counted = { backup: '', release: '', amounts: {}, flaws: {} };
    const losses = [{ kind: 'tables', name: 'invoices', before: 900, now: 0 }] as const;
    const nights = [
      { ...counted, takenAt: good },
      { ...counted, takenAt: new Date(Date.parse(good) + 1).toISOString(), losses },
    ];
    await rememberContents(contentsFile(join(hoster.shared, 'reports'), 'shop'), {
      "/of/the/drill/paid bill's": nights,
    });
    await backUp(hoster);
    const plan = await machine.root.ok(`${RESTORE} --dry-run --reports /mnt/reports`);
    expect(plan).toMatch(/a drill found data missing from the backup of .*: invoices/);
    await machine.root.ok(
      `${RESTORE} --yes ${/--at \S+/.exec(plan)?.[0]}; [ -e ${UPLOADS}/1.bin ]; [ ! -e ${UPLOADS}/later.bin ]`,
    );
  });

  test('says that checks have failed, with exit code 1, and the data stays', async () => {
    const crashing =
      '{ image: python:3.13-slim, privileged: true, command: [sh, -c, "echo Error: no Zyxlicence; exit 3"] }';
    await machine.ann.ok(
      `cd /srv/shop; sed -i 's/equals: 500/equals: 501/' drills/*.yml; echo 'services: { mailer: ${crashing} }' >compose.override.yml`,
    );
    const { exitCode, said } = await machine.ann.sh(`${RESTORE} --yes`);
    expect(said).toContain('mailer: is privileged');
    expect(said).toMatch(/fail +the result of `select count/);
    expect(said).toMatch(/fail +services run: .*no Zyxlicence/);
    expect(exitCode).toBe(1);
    expect(await machine.ann.ok('cat /srv/shop/reports/restores/*/*')).not.toContain('Zyxlicence');
    await requireShop(machine);
  });

  test('restores over ssh, with the files of the project, and takes its tools away again', async () => {
    const far = await hoster.rent('far', 11);
    const before = await machine.root.ok(INVENTORY);
    const restore = `${RESTORE} --engine ssh://ann@far`;
    await machine.root.ok(`cd /srv/shop; install -m 600 production.env .env
mkdir -m 700 secrets; echo key >secrets/key
echo '{ services: { web: { secrets: [key] } }, secrets: { key: { file: secrets/key } } }' >compose.override.yml`);
    expect(await machine.root.ok(`${restore} --dry-run`)).toMatch(
      /will be copied to the machine[^]*\/srv\/shop\/\.env/,
    );
    await far.ann.ok('[ ! -e /srv/shop ]');
    const said = await machine.root.ok(`${restore} --yes`);
    await requireShop(far);
    expect(await far.ann.ok('docker exec shop-web-1 cat /web.conf')).toBe('of the project');
    expect(await far.ann.ok(INVENTORY)).not.toContain('swarm-drill');
    await machine.root.ok(commandsAfter(said, 'Start the services that wait'));
    expect(await far.ann.ok('docker ps')).toContain('shop-backup-1');
    expect(await machine.root.ok(`${INVENTORY}; [ ! -e /srv/shop/key.txt ]`)).toBe(before);

    expect(await far.ann.ok('cd /srv/shop; stat --format="%U %a" .env secrets')).toBe('ann 600\nann 700');
    // A container reads it by its numeric owner.
    expect(await far.ann.ok('stat --format=%u /srv/shop/secrets/key')).toBe('0');
    expect(await far.ann.ok('cd /srv/shop; docker compose ps')).toContain('shop-web-1');
    expect(
      await far.ann.ok(
        'cd /srv/shop; docker compose up --detach --force-recreate web; docker compose exec -T web cat /run/secrets/key',
      ),
    ).toMatch(/^key$/m);
    await requireShop(far);

    await far.ann.ok('echo "# of the server" >>/srv/shop/compose.yml');
    expect(await machine.root.ok(`${restore} --yes --set-aside`)).toContain(
      '/srv/shop/compose.yml already exists on far',
    );
    expect(await far.ann.ok('tail -n 1 /srv/shop/compose.yml')).toBe('# of the server');
  });
});
