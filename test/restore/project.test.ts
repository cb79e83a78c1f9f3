// `swarm-drill restore` of a small project on a new machine, by a user without root. One machine for all tests, in the order of a bad day.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { blocksOf, expectPrinted } from '../support/manual/walk.ts';
import { needs } from '../support/needs.ts';
import { commandsAfter, Hoster, INVENTORY, type NewMachine } from './support/machines.ts';
import {
  backUp,
  COMPOSE,
  DB_PASSWORD,
  PICTURES,
  requireShop,
  RESTORE,
  startOver,
  stateOfShop,
  STORE_PASSWORD,
  useShop,
  writeShop,
} from './support/shop.ts';

const GUIDE = 'docs/guides/7-real-restore.md';
/** Returns the first output in the guide that has these words. */
const shown = (words: string): string =>
  blocksOf(GUIDE).find(({ language, text }) => language === 'text' && text.includes(words))?.text ?? GUIDE;

describe('a project on a new machine', needs('root', 'restic'), () => {
  let hoster: Hoster;
  let machine: NewMachine;
  let said: string;
  const everything = () => machine.root.ok(`${INVENTORY}; find /srv -printf '%p %s %T@\\n' | sort`);

  beforeAll(async () => {
    hoster = await Hoster.open();
    [machine] = await Promise.all([hoster.rent('new', 10), writeShop(hoster)]);
    await machine.ann.ok('docker load --input /mnt/tools.tar');
    await startOver(machine);
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('shows its plan, and changes nothing with --dry-run or without a terminal', async () => {
    const before = await everything();
    const plan = await machine.ann.ok(`${RESTORE} --dry-run`);
    expect(plan).toMatch(/db: \/srv\/shop\.sql of .* old/);
    expect(plan).toContain('volume shop_uploads: will be created, and filled from the backup');
    expect(plan).toContain('/mnt/seen: stays as it is');
    expect(plan).toContain('will wait for you: backup');
    expect(await machine.ann.sh(RESTORE)).toMatchObject({
      exitCode: 64,
      said: expect.stringContaining('add --yes'),
    });
    expect(await everything()).toBe(before);
  });

  test('restores every row and file, also of an entry that drills restore in parts', async () => {
    said = await machine.ann.ok(`${RESTORE} --yes`);
    expect(said).toContain('Restored: the data is back');
    expectPrinted(said, shown('Restore plan'));
    expectPrinted(said, shown('Left to do'));
    await requireShop(machine);
  });

  test('--check-only passes while the sidecar waits, changes nothing, and fails for a stopped service', async () => {
    const before = await everything();
    const checked = await machine.ann.ok(`${RESTORE} --check-only`);
    expect(checked).toMatch(/pass .*orders[^]*Passed: the services run/);
    expect(await everything()).toBe(before);

    // Postgres exits with code 0, and has no restart policy then, as a finished job.
    await machine.ann.ok('docker update --restart no shop-db-1; docker stop shop-db-1');
    const stopped = await machine.ann.sh(`${RESTORE} --check-only`);
    await machine.ann.ok('docker update --restart always shop-db-1; docker start shop-db-1');
    expect(stopped).toMatchObject({
      exitCode: 1,
      said: expect.stringContaining('A check failed: db is stopped'),
    });
  });

  test('starts no service before its data, and the backup job and a command only by the printed lines', async () => {
    const seen = () => machine.root.ok('cd /mnt/seen; ls; cat *');
    expect(await seen()).toBe(`web\n${PICTURES}`);
    await machine.ann.ok(
      commandsAfter(said, 'Start the services that wait') +
        commandsAfter(said, 'These expectations may change data'),
    );
    await expect.poll(seen, { timeout: 20_000 }).toBe(`backup\ncommand\nweb\n${PICTURES}\n${PICTURES}`);
  });

  test('leaves a report without a password, and nothing else of its own', async () => {
    const report = await machine.ann.ok('cat /srv/shop/reports/restores/*-shop/report.{json,html}');
    expect(report).toContain('"result": "restored"');
    for (const secret of [DB_PASSWORD, STORE_PASSWORD, 'seen/command']) expect(report).not.toContain(secret);
    expect(said).not.toContain(DB_PASSWORD);
    expect(await machine.ann.ok('ls /srv/shop/reports')).toBe('restores');
    expect(await machine.ann.ok('docker ps -a; docker volume ls')).not.toContain('swarm-drill');
  });

  test('leaves a project that Compose takes for its own, through `down` and `up`', async () => {
    // Older versions make a new container for web, which has started without a service that it depends on.
    expect(await machine.ann.ok(`${COMPOSE} up --detach`)).not.toMatch(/warn|(?:db|backup)-1 +recreat/i);
    await machine.ann.ok(`${COMPOSE} down; ${COMPOSE} up --detach`);
    await requireShop(machine);
  });

  test('refuses while the project runs; sets it aside if asked, and the way back brings it back', async () => {
    await useShop(machine);
    const [state, before] = [await stateOfShop(machine), await everything()];
    expect(await machine.ann.sh(`${RESTORE} --yes`)).toMatchObject({
      exitCode: 64,
      said: expect.stringMatching(/refused: containers: .*shop-web-1/),
    });
    expect(await everything()).toBe(before);

    const aside = await machine.ann.ok(`${RESTORE} --yes --set-aside`);
    expectPrinted(aside, shown('rollback script'));
    await requireShop(machine);
    await machine.ann.ok(commandsAfter(aside, 'old state back'));
    expect(await stateOfShop(machine)).toBe(state);
    expect(await machine.ann.ok('docker ps -q | wc -l')).toBe('3');
  });

  test('gives both hints for a path that the newest backup lacks, and the suggested --at restores it', async () => {
    await startOver(machine);
    await backUp(hoster, '--exclude', '/srv/key.txt');
    const refused = await machine.ann.sh(`${RESTORE} --yes`);
    expect(refused.exitCode, refused.said).toBe(1);
    expect(refused.said).toContain('/srv/key.txt');
    expect(refused.said).toContain('Correct the path in the drill file');
    const [suggested] = /--at \d{4}-\d\d-\d\d/.exec(refused.said) ?? [];
    expect(suggested, refused.said).toBeDefined();
    await machine.ann.ok(`${RESTORE} --yes ${suggested}`);
    await requireShop(machine);
  });
});
