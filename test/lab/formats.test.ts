// The reader of formats with the programs of the tools image. test/programs/formats/ has what it says about each kind of file.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runInVolume } from '../../src/lab/containers/volume.ts';
import { readFormats } from '../../src/pipeline/verify/application/formats/read-formats.ts';
import { openTestSite } from '../support/volumes.ts';

const SAMPLES = readFileSync(join(import.meta.dirname, '../programs/formats/samples.py'), 'utf8');
const FILL = `cd /volume && mkdir good && python3 -c "$1" good && git init --quiet --bare good/a.git && cp -r good cut &&
  rm -r cut/a.git/refs && find cut -maxdepth 1 -type f -exec truncate --size 2000 {} +`;

test('reads each format in a volume, and finds each file that is cut', async () => {
  await using site = await openTestSite('formats');
  const volume = site.volume('files');
  await runInVolume(volume, '/volume', ['sh', '-c', FILL, 'sh', SAMPLES], 'command-failed');
  const { kinds } = await readFormats(volume, { seconds: 30, turn: 0, writtenSince: Date.now(), except: [] });
  const half = (cut: number) => ({ all: 2 * cut, read: 2 * cut, broken: cut, zeros: 0, folders: { cut } });
  expect(kinds).toEqual({
    pictures: half(10),
    documents: half(4),
    archives: half(7),
    'other files': half(1),
    repositories: half(1),
    databases: half(1),
  });
});
