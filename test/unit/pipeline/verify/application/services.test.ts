// A service or a page that fails is not green until it is accepted. It blames the backup only if an earlier drill did better.
import { readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { readContents } from '../../../../../src/pipeline/verify/trends/remembered.ts';
import {
  judgeAnswers,
  judgeServices,
} from '../../../../../src/pipeline/verify/application/services/judge-services.ts';
import type { Looked } from '../../../../../src/pipeline/verify/application/services/look.ts';
import { canStartOf, troubleOf } from '../../../../../src/pipeline/verify/application/services/seen.ts';
import { found } from '../../../../../src/pipeline/verify/application/services/wording.ts';
import type { ServiceFacts } from '../../../../../src/project/compose/facts.ts';
import { openNights } from '../../../../support/past.ts';

interface Tonight {
  /** Why the service does not run, or its front page fails. */
  readonly fails?: string;
  readonly pages?: Readonly<Record<string, number>>;
  readonly image?: string;
}

const address = { subject: 'web', port: 80 };

const failureOf = (reason: string, isPage: boolean) =>
  troubleOf((evidence) =>
    isPage
      ? found('front-page-failing', { ...address, status: 500, error: reason, ...evidence })
      : found('service-not-running', { subject: 'web', error: reason, ...evidence }),
  );

function lookedAt({ fails, pages = {}, image = 'web:1' }: Tonight, isPage: boolean): Looked {
  const service = { name: 'web', fullName: 'shop_web', image } as ServiceFacts;
  const trouble = fails === undefined ? undefined : failureOf(fails, isPage);
  return {
    services: [{ key: 'shop_web', thing: 'web', service, trouble: isPage ? undefined : trouble }],
    fronts: isPage
      ? [
          {
            key: 'shop_web:80',
            thing: 'web:80',
            service,
            trouble,
            address,
            status: 200,
            pages,
            error: undefined,
          },
        ]
      : [],
    silent: [],
  };
}

async function open(isPage: boolean) {
  const nights = await openNights();
  const emptied = { times: 0 };
  const night = (
    tonight: Tonight,
    { empty = {}, lacks, isUpgrade }: { empty?: Tonight | null; lacks?: string; isUpgrade?: boolean } = {},
  ) =>
    nights.night(
      (past) =>
        (isPage ? judgeAnswers : judgeServices)(lookedAt(tonight, isPage), {
          application: { whatMayLack: () => lacks },
          past,
          lookAtEmpty: async () => (emptied.times++, empty ? lookedAt(empty, isPage) : undefined),
        }),
      isUpgrade,
    );
  return { ...nights, night, emptied };
}

describe.each([
  ['a service', false],
  ['a front page', true],
])('%s', (_, isPage) => {
  const fails = 'the database is newer';
  const code = isPage ? 'front-page-failing' : 'service-not-running';
  /** The only finding of a night, with exactly this evidence. */
  const only = (result: string, evidence: object) => ({
    result,
    detail: expect.any(String),
    reasons: [
      expect.objectContaining({
        code,
        subject: 'web',
        params: { ...(isPage && { port: 80, status: 500 }), error: fails, workedBefore: false, ...evidence },
      }),
    ],
  });

  test('that works needs no empty volumes', async () => {
    const { night, emptied } = await open(isPage);
    expect(await night({})).toMatchObject({ result: 'pass' });
    expect(emptied.times).toBe(0);
  });

  test('that works only on empty volumes is inconclusive each night, with its own error, until somebody says why', async () => {
    const { night, accept, emptied } = await open(isPage);
    expect(await night({ fails })).toEqual(only('unproven', { worksOnEmptyVolumes: true }));
    expect(await night({ fails })).toMatchObject({ result: 'unproven' });
    await accept('needs single sign-on');
    expect(await night({ fails })).toEqual(only('open', { acceptedBecause: 'needs single sign-on' }));
    expect(emptied.times).toBe(2);
  });

  test('that works on empty volumes gets more time the next night, until it is accepted', async () => {
    const { night, accept, file } = await open(isPage);
    const canStart = async () =>
      canStartOf(
        (await readContents(file))['/subject']?.at(-1)?.definitions ?? {},
        isPage ? 'shop_web:80' : 'shop_web',
      );
    await night({ fails });
    expect(await canStart()).toBe('works');
    await accept('needs single sign-on');
    await night({ fails });
    expect(await canStart()).toBe('fails');
  });

  test('that worked in an earlier drill fails each night, also if somebody had accepted it before that', async () => {
    const { night, accept } = await open(isPage);
    await night({ fails });
    await accept('needs single sign-on');
    await night({});
    expect(await night({ fails })).toEqual(only('fail', { workedBefore: true }));
    expect(await night({ fails })).toMatchObject({ result: 'fail' });
  });

  test('that fails on empty volumes, too, is inconclusive until it is accepted, and is tried there once for each image', async () => {
    const { night, accept, emptied } = await open(isPage);
    const noKey = { fails: 'no such key' };
    const doubt = only('unproven', { error: noKey.fails, worksOnEmptyVolumes: false });
    expect(await night(noKey, { empty: noKey })).toEqual(doubt);
    expect(await night(noKey)).toEqual(doubt);
    expect(emptied.times).toBe(1);
    expect(await night({ ...noKey, image: 'web:2' }, { empty: noKey })).toEqual(doubt);
    expect(emptied.times).toBe(2);
    await accept('the key is in the safe');
    expect(await night(noKey)).toMatchObject({ result: 'open' });
  });

  test('that fails in a drill which may not empty its volumes is inconclusive', async () => {
    const { night } = await open(isPage);
    expect(await night({ fails }, { empty: null })).toEqual(only('unproven', {}));
  });

  test('that fails with a new image, also on empty volumes, is judged by the drills with the old one', async () => {
    const upgraded = { fails, image: 'web:2' };
    const rehearsal = { empty: upgraded, isUpgrade: true };
    const [worked, failed] = [await open(isPage), await open(isPage)];
    expect(await worked.night(upgraded, rehearsal)).toEqual(only('unproven', { worksOnEmptyVolumes: false }));
    await expect(readFile(worked.file)).rejects.toThrow('ENOENT');

    await worked.night({});
    expect(await worked.night(upgraded, rehearsal)).toEqual(only('fail', { workedBefore: true }));
    await failed.night({ fails }, { empty: { fails } });
    expect(await failed.night(upgraded, rehearsal)).toMatchObject({ result: 'unproven' });
    await failed.accept('needs single sign-on');
    expect(await failed.night(upgraded, rehearsal)).toMatchObject({ result: 'open' });
  });

  test("that may need a file outside of tonight's part blames no backup, and is not green", async () => {
    const { night } = await open(isPage);
    await night({});
    const mayLack = 'it may need a file of photos';
    expect(await night({ fails }, { lacks: mayLack })).toEqual(
      only('unproven', { workedBefore: true, mayLack }),
    );
  });
});

test('pages behind the front page are counted, and fail if they answered before; no path is kept', async () => {
  const { night, accept, file } = await open(true);
  expect(await night({ pages: { '/anna': 200, '/feed': 500 } })).toMatchObject({
    result: 'pass',
    reasons: [
      {
        code: 'page-links-failing',
        subject: 'web',
        params: { port: 80, failingLinks: 1, testedLinks: 2, newlyFailingLinks: 0, statuses: [500] },
      },
    ],
  });
  const worse = { pages: { '/anna': 500, '/feed': 500 } };
  expect(await night(worse)).toMatchObject({
    result: 'fail',
    reasons: [
      {
        code: 'page-links-failing',
        subject: 'web',
        params: { port: 80, failingLinks: 2, testedLinks: 2, newlyFailingLinks: 1, statuses: [500] },
      },
    ],
  });
  expect(await night(worse)).toMatchObject({ result: 'fail' });
  await accept('it loads a font');
  expect(await night(worse)).toMatchObject({ result: 'pass' });
  expect(await readFile(file, 'utf8')).not.toContain('anna');
});
