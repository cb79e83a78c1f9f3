import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { findNotInDump } from '../../../../src/databases/common/databases-of-dump.ts';

const DUMP = [
  '\\connect ledger',
  '\\connect "Wiki"',
  `\\connect -reuse-previous=on "dbname='old shop'"`,
  String.raw`\connect -reuse-previous=on "dbname='ann\'s ""new"" shop'"`,
  'USE `bücher`;\r',
  'USE `back``tick`;',
  `1\t${'x'.repeat(390)}USE \`quoted\`;`,
  '\\\\connect escaped',
  '',
].join('\n');
const ALL = [
  'ledger',
  'Wiki',
  'old shop',
  `ann's "new" shop`,
  'bücher',
  'back`tick',
  'quoted',
  'escaped',
  'absent',
];

test.for([1, 7, 65_536])('finds the databases that a dump lacks, in chunks of %i bytes', async (size) => {
  const bytes = Buffer.from(DUMP);
  const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) =>
    bytes.subarray(index * size, (index + 1) * size),
  );
  expect(await findNotInDump(ALL, Readable.from(chunks))).toEqual(['quoted', 'escaped', 'absent']);
});
