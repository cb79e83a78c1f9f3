// Situations in which the obvious command loses a swarm. What `swarm backup` and `swarm restore` print there is typed as it stands, and keeps it.
import { expect, test } from 'vitest';
import { seconds } from '../../../src/support/clock.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import type { Node } from '../../../src/lab/swarm/node/node.ts';
import { commandsIn } from '../../support/advice.ts';
import { openStage, type Outcome, type Stage } from '../../support/swarm-backup-stage.ts';

const type = (node: Node, line: string): Promise<string> => node.exec(['sh', '-ec', line]);
const errorOf = ({ json }: Outcome) => json['error'] as { code: string; reason: string; hint: string };
const commandWith = (word: string, text: string): string =>
  commandsIn(text).find((command) => command.includes(word)) ?? 'false';

const shows = (node: Node, line: string, expected: RegExp): Promise<string> =>
  waitUntil(
    line,
    async () => {
      const now = await type(node, line).catch(String);
      return expected.test(now) ? { done: now } : { notYet: now };
    },
    { limit: seconds(90) },
  );

/** @param command prints the one that joins */
async function join(node: Node, manager: Node, command: string): Promise<void> {
  await type(node, /docker swarm join .*/.exec(await type(manager, command))?.[0] ?? 'false');
}

async function addManager({ site }: Stage, first: Node, command = 'docker swarm join-token manager') {
  const second = await site.startNode({ name: 'manager-2', role: 'manager' });
  await join(second, first, command);
  await shows(first, 'docker node ls', /manager-2 +Ready +Active +Reachable/);
  return second;
}

test('the last of two managers keeps the secret that was made after the backup, and a swarm that is older than the file is called so', async () => {
  await using stage = await openStage('advice-quorum');
  const first = stage.swarm.node('manager-1');
  await stage.backup(first.volume, 'one.age');
  await type(first, 'echo x | docker secret create late -');
  expect(errorOf(await stage.restore(first.volume, 'one.age'))).toMatchObject({
    code: 'swarm-exists',
    reason: expect.stringMatching(
      /is newer than the backup .*; a restore would delete secret late$/,
    ) as string,
  });
  await type(first, 'for n in $(seq 40); do echo x | docker secret create more-$n -; done');
  await stage.backup(first.volume, 'new.age');
  await (await addManager(stage, first)).destroy();
  await shows(first, 'docker node ls', /does not have a leader|deadline exceeded/i);
  const refused = errorOf(await stage.restore(first.volume, 'one.age'));
  expect(refused.reason).toContain('is newer than the backup');
  const force = commandWith('--force-new-cluster', refused.hint);
  expect(commandsIn(errorOf(await stage.backup(first.volume, 'two.age')).hint)).toEqual([force]);
  await type(first, force);
  await shows(first, 'docker secret ls', /late/);

  const replaced = await stage.restore(first.volume, 'one.age', '--yes');
  expect(replaced.json['replaced']).toContain('a restore would delete');
  expect(replaced.stderr).toMatch(/is newer than the backup[^]*stop the engine/);
  expect(await type(first, 'docker secret ls')).not.toContain('late');
  expect(errorOf(await stage.restore(first.volume, 'new.age'))).toMatchObject({
    reason: expect.stringContaining('is older than the backup') as string,
    hint: expect.stringMatching(/^Pass --yes/) as string,
  });
});

test('the only manager, whose raft log is damaged, is saved through a second one', async () => {
  await using stage = await openStage('advice-damaged');
  const first = stage.swarm.node('manager-1');
  await type(first, 'echo x | docker secret create kept -');
  const log = '$(ls /var/lib/docker/swarm/raft/wal-v3-encrypted/*.wal)';
  await type(first, `dd if=/dev/zero of=${log} bs=1 seek=2000 count=64 conv=notrunc`);
  const { code, hint } = errorOf(await stage.backup(first.volume, 'one.age', '--engine-limit', '0.1'));
  expect([code, hint]).toEqual(['not-copied', expect.stringMatching(/^Do not restart.*only manager/)]);
  const second = await addManager(stage, first, commandWith('join-token', hint));
  const saved = await stage.backup(second.volume, 'two.age');
  expect(saved.json, saved.stderr).toMatchObject({ ok: true, objects: { secrets: 1 } });
  const again = await stage.backup(first.volume, 'one.age', '--engine-limit', '0.1');
  expect(errorOf(again).hint).toContain('Back up another manager: manager-2');
});
