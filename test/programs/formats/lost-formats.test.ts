// Files that lose their format between two drills, from the reader to the result of the check.
import { createHash } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test, type TestContext } from 'vitest';
import { judgeFiles } from '../../../src/pipeline/verify/application/judge-files.ts';
import { readBaseline } from '../../../src/pipeline/verify/application/lost-formats.ts';
import { like } from '../../support/expected-finding.ts';
import { openNights } from '../../support/past.ts';
import { createFolder } from './folder.ts';

const picture = (): Buffer =>
  Buffer.from('R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7', 'base64');
const random = (name: string): Buffer => createHash('shake256', { outputLength: 2000 }).update(name).digest();
/** Replaces `#` with each number. */
const named = (pattern: string, length = 40): string[] =>
  Array.from({ length }, (_, n) => pattern.replace('#', `${n}`));

async function openUploads(context: TestContext, { isPart = false } = {}) {
  const [folder, nights] = [await createFolder(context), await openNights()];
  return {
    nights,
    add: (names: string[], content: (name: string) => Buffer | string) =>
      folder.write(Object.fromEntries(names.map((name) => [name, content(name)]))),
    remove: (names: string[]) => Promise.all(names.map((name) => rm(join(folder.path, name)))),
    night: (...except: string[]) =>
      nights.night(async (past) => {
        const { tracked } = readBaseline(past.usual, 'uploads');
        return judgeFiles([{ name: 'uploads', isPart, read: await folder.read({ tracked, except }) }], past);
      }),
  };
}

const lost = (lostFiles: number) => ({ code: 'file-format-lost', params: { lostFiles, sampledFiles: 40 } });
const REPLACED = { code: 'files-replaced-by-random-bytes', params: { replacedFiles: 40, earlierFiles: 40 } };

test.for([
  ['in place', 'photo#.gif', 1, lost(1)],
  ['with a further extension', 'photo#.gif.id-7.locked', 10, lost(10)],
  ['with another extension', 'photo#.locked', 10, lost(10)],
  ['under new names', 'x#', 40, REPLACED],
] as const)(
  'fails for pictures that were encrypted %s, until that is accepted',
  async ([, pattern, files, finding], context) => {
    const { add, remove, night, nights } = await openUploads(context);
    await add(named('photo#.gif'), picture);
    expect(await night()).toEqual({ result: 'pass', detail: 'read all 40 files', reasons: [] });
    await remove(named('photo#.gif', files));
    await add(named(pattern, files), random);
    expect(await night()).toMatchObject({ result: 'fail', reasons: expect.arrayContaining([like(finding)]) });
    await add(named('new#.gif'), picture);
    expect(await night()).toMatchObject({ result: 'fail', reasons: expect.arrayContaining([like(finding)]) });
    await nights.accept('on purpose');
    expect(await night()).toMatchObject({
      result: 'pass',
      reasons: expect.arrayContaining([
        like({ code: finding.code, params: { acceptedBecause: 'on purpose' } }),
      ]),
    });
    expect((await night()).detail).toMatch(`; ${files} of unknown format could not be checked`);
    expect(await readFile(nights.file, 'utf8')).not.toContain('photo');
  },
);

test('finds encrypted text among more files than the sample has, and passes after the repair', async (context) => {
  const { add, night } = await openUploads(context);
  await add(named('#.txt', 1500), String);
  await night();
  await add(named('#.txt', 100), random);
  expect(await night()).toMatchObject({
    result: 'fail',
    reasons: [{ code: 'file-format-lost', params: { sampledFiles: 250 } }],
  });
  await add(named('#.txt', 100), String);
  expect(await night()).toMatchObject({ result: 'pass' });
});

test('passes if files are deleted or converted, or unknown ones are added', async (context) => {
  const { add, remove, night } = await openUploads(context);
  await add([...named('#.gif'), ...named('old#.gif')], picture);
  await add(named('#.gif.xmp'), String);
  await night();
  await remove(named('#.gif'));
  await add(named('#.webm', 10), (name) => Buffer.concat([Buffer.from('1a45dfa3', 'hex'), random(name)]));
  await add(named('blob#', 100), random);
  expect(await night()).toMatchObject({ result: 'pass', detail: expect.stringMatching(/^read all/) });
  await add(['old0.gif'], () => '<h1>Not found</h1>');
  expect(await night()).toMatchObject({ result: 'pass', reasons: [lost(1)] });
});

test('remembers files and findings across the parts of a backup', async (context) => {
  const { add, night } = await openUploads(context, { isPart: true });
  await add(named('a/#.gif'), picture);
  await add(named('b/#'), random);
  expect(await night('b')).toMatchObject({ result: 'pass' });
  expect(await night('a')).toMatchObject({
    result: 'open',
    reasons: [{ code: 'no-known-file-format', params: { readFiles: 40 } }],
  });
  await add(named('a/#.gif'), random);
  expect(await night('b')).toMatchObject({ result: 'fail' });
  expect(await night('a')).toMatchObject({ result: 'fail' });
});

test.for(['#.gif', '#.gif.locked'])(
  'is inconclusive if %s was never readable, until that is accepted',
  async (pattern, context) => {
    const { add, night, nights } = await openUploads(context);
    // As 0.2.0 has stored it.
    const usual = { 'turn of uploads': '0', 'other files of uploads': '0 41' };
    await nights.night(() => ({ findings: [], usual, compared: 41, detail: '' }));
    await add(named(pattern), random);
    await add(['README.txt'], String);
    for (const said of [await night(), await night()])
      expect(said).toMatchObject({
        result: 'unproven',
        reasons: [
          {
            code: 'file-format-unrecognised',
            subject: 'uploads',
            params: { kind: 'picture', unrecognisedFiles: 40, files: 40, isSample: false },
          },
        ],
      });
    await nights.accept('the application encrypts uploads');
    await add(named(`new${pattern}`), random);
    expect(await night()).toMatchObject({ result: 'open' });
  },
);

test.for([
  [2, 'pass'],
  [3, 'unproven'],
  [12, 'unproven'],
] as const)(
  'judges %i encrypted pictures beside 40 good ones in a first night',
  async ([files, result], context) => {
    const { add, night } = await openUploads(context);
    await add(named('#.gif'), picture);
    await add(named('old#.gif', files), random);
    expect(await night()).toMatchObject({ result });
  },
);

test.for([
  [5, 'open'],
  [6, 'unproven'],
] as const)('judges %i pictures that are all plain text', async ([files, result], context) => {
  const { add, night } = await openUploads(context);
  await add(named('#.gif', files), () => 'version https://git-lfs.github.com/spec/v1');
  expect(await night()).toMatchObject({ result, reasons: [{ code: 'file-format-unrecognised' }] });
});
