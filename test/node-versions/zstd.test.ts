// The zstd of the oldest supported Node.js, which is the reason for that limit.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { zstdCompressSync } from 'node:zlib';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { OLDEST_NODE } from '../../src/support/node-version.mjs';
import { folderOfNode } from '../support/conda-forge.ts';

const OLDEST = `${OLDEST_NODE.major}.${OLDEST_NODE.minor}`;

const READ = `
import { text } from 'node:stream/consumers';
import { openDump } from '${new URL('../../src/databases/common/dump-format.ts', import.meta.url).href}';
const read = openDump(process.stdin).then(({ stream }) => text(stream));
console.log(await read.catch(({ code }) => code));
`;

const FRAME = zstdCompressSync('SELECT 1;');
/** Without contents. `pzstd` writes one before each frame. */
const SKIPPABLE = Buffer.from('502a4d1800000000', 'hex');

test('package.json requires the same version', async () => {
  expect(JSON.parse(await readFile('package.json', 'utf8'))).toHaveProperty('engines.node', `>=${OLDEST}`);
});

test.for([
  ['two frames', [FRAME, FRAME], 'SELECT 1;SELECT 1;'],
  ['a skippable frame', [SKIPPABLE, FRAME], 'SELECT 1;'],
  ['a truncated frame', [FRAME.subarray(0, -1)], 'damaged-dump'],
  ['a truncated second frame', [FRAME, FRAME.subarray(0, 2)], 'damaged-dump'],
] as const)(`Node.js ${OLDEST} reads %s correctly`, async ([, parts, expected], context) => {
  const node = join(await folderOfNode(context, OLDEST), 'node');
  const { stdout } = await execa(node, ['--input-type=module', '-e', READ], { input: Buffer.concat(parts) });
  expect(stdout).toBe(expected);
});
