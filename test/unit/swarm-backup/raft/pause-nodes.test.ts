// The entry that pauses the nodes, in the swarm files that released versions wrote.
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { raftKeysIn } from '../../../../src/swarm-backup/autolock/opened.ts';
import { openRecord } from '../../../../src/swarm-backup/autolock/raft-key.ts';
import type { SwarmFile } from '../../../../src/swarm-backup/file/entries.ts';
import { readOpeningKey } from '../../../../src/swarm-backup/file/keys.ts';
import { NODE_KEY } from '../../../../src/swarm-backup/file/node-key.ts';
import { readSwarmFile } from '../../../../src/swarm-backup/file/read.ts';
import { fileSource } from '../../../../src/swarm-backup/file/target.ts';
import { isRaftFile, withNodesPaused } from '../../../../src/swarm-backup/raft/pause-nodes.ts';
import { readRaft } from '../../../../src/swarm-backup/raft/read-raft.ts';
import { PAUSED } from '../../../../src/swarm-backup/running/paused-nodes.ts';
import { released } from '../../../support/released.ts';

async function logOf(files: readonly SwarmFile[]) {
  const named = (ending: string): string[] =>
    files.flatMap(({ path }) => (path.endsWith(ending) ? path : []));
  const root = { readFiles: async (name: string) => files.filter(({ path }) => path === name) };
  return (await readRaft(root, { snapshots: named('.snap'), log: named('.wal') })).log;
}

test.for(['f6ad09a', 'e35e4509'])('adds one committed entry to the log of %s', async (commit) => {
  const all: SwarmFile[] = [];
  const key = await readOpeningKey({ identityFile: released('identity.txt') });
  const { node } = await readSwarmFile(
    fileSource(released(`${commit}/swarm.age`)),
    key,
    async (fact, content) => {
      all.push({ ...fact, bytes: await buffer(content) });
    },
  );
  const nodeKey = String(all.find(({ path }) => path === NODE_KEY)?.bytes);
  const files = all.filter(({ path }) => isRaftFile(path));
  const restored = { self: node.id, nodeKey, unlockKey: '' };
  const paused = await withNodesPaused(files, restored);
  const [before, after] = await Promise.all([logOf(files), logOf(paused)]);
  after.end();
  expect(after.committed).toBe(before.committed + 1);
  expect(after.changes().slice(0, -1)).toEqual(before.changes());
  const [raftKey = new Uint8Array()] = raftKeysIn(nodeKey, '');
  const textOf = ({ newest }: typeof after): string =>
    Buffer.from(openRecord(newest, raftKey) ?? []).toString();
  expect(textOf(after)).toContain(node.id);
  expect(textOf(after)).toContain(PAUSED);
  // A node that is not active is left as it is.
  expect(textOf(await logOf(await withNodesPaused(paused, restored)))).toBe('');
});
