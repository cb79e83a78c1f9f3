// When a service or a page that fails says something about the backup: only if an earlier drill, or empty volumes, did better.
import { readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { readContents } from '../../../../../src/pipeline/verify/trends/remembered.ts';
import {
  judgeAnswers,
  judgeServices,
} from '../../../../../src/pipeline/verify/application/services/judge-services.ts';
import type { Looked } from '../../../../../src/pipeline/verify/application/services/look.ts';
import { canStartOf, troubleOf } from '../../../../../src/pipeline/verify/application/services/seen.ts';
import { describeFront, found } from '../../../../../src/pipeline/verify/application/services/wording.ts';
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
      ? { code: 'front-page-failing', params: {}, text: describeFront({ ...address, ...evidence }, reason) }
      : found('service-not-running', { subject: 'web', error: reason, ...evidence }),
  );

function lookedAt({ fails, pages = {}, image = 'web:1' }: Tonight, isPage: boolean): Looked {
  const service = { name: 'web', fullName: 'shop_web', image } as ServiceFacts;
  const trouble =
    fails === undefined ? undefined : { ...failureOf(fails, isPage), ...(isPage && { mark: fails }) };
  return {
    services: [{ key: 'shop_web', thing: 'web', service, trouble: isPage ? undefined : trouble }],
    fronts: isPage
      ? [{ key: 'shop_web:80', thing: 'web:80', service, trouble, address, pages, error: undefined }]
      : [],
    silent: [],
  };
}

async function open(isPage: boolean) {
  const nights = await openNights();
  const emptied = { times: 0 };
  const night = (tonight: Tonight, { empty = {}, lacks }: { empty?: Tonight; lacks?: string } = {}) =>
    nights.night((past) =>
      (isPage ? judgeAnswers : judgeServices)(lookedAt(tonight, isPage), {
        application: { whatMayLack: () => lacks },
        past,
        lookAtEmpty: async () => (emptied.times++, lookedAt(empty, isPage)),
      }),
    );
  return { ...nights, night, emptied };
}

describe.each([
  ['a service', false],
  ['a front page', true],
])('%s', (_, isPage) => {
  const fails = 'the database is newer';
  // The reason of a page already names the page.
  const prefix = isPage ? 'open:' : 'open: service "web" does not run:';

  test('that works needs no empty volumes', async () => {
    const { night, emptied } = await open(isPage);
    expect(await night({})).toMatch(/^pass/);
    expect(emptied.times).toBe(0);
  });

  test('that works only on empty volumes is inconclusive each night, with its own error, until somebody says why', async () => {
    const { night, accept, emptied } = await open(isPage);
    expect(await night({ fails })).toMatch(
      /^unproven: .* with the restored data, although it .* with empty volumes: the database is newer$/,
    );
    expect(await night({ fails })).toMatch(/^unproven/);
    await accept('needs single sign-on');
    expect(await night({ fails })).toBe(`${prefix} the database is newer (accepted: needs single sign-on)`);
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
    expect(await night({ fails })).toMatch(/^fail: .* in an earlier drill.*: the database is newer$/);
    expect(await night({ fails })).toMatch(/^fail/);
  });

  test('that fails on empty volumes, too, stays open, and is tried there once for each image', async () => {
    const { night, emptied } = await open(isPage);
    const noMail = { fails: 'no mail server' };
    expect(await night(noMail, { empty: noMail })).toBe(
      `${prefix} no mail server. The drill also tried it with empty volumes, and it failed in the same way. So the backup is not the cause, and the verdict is not affected`,
    );
    expect(await night(noMail)).toBe(`${prefix} no mail server`);
    expect(emptied.times).toBe(1);
    expect(await night({ ...noMail, image: 'web:2' })).toMatch(/^unproven/);
  });

  test("that may need a file outside of tonight's part blames no backup, and is not green", async () => {
    const { night } = await open(isPage);
    await night({});
    expect(await night({ fails }, { lacks: 'it may need a file of photos' })).toMatch(
      /^unproven: .*may need a file of photos$/,
    );
  });
});

test('a front page that fails in another way than on empty volumes is inconclusive', async () => {
  const { night } = await open(true);
  expect(await night({ fails: 'unknown column' }, { empty: { fails: 'no such table' } })).toBe(
    'unproven: unknown column; on empty volumes it fails in another way',
  );
});

test('pages behind the front page are counted, and fail if they answered before; no path is kept', async () => {
  const { night, accept, file } = await open(true);
  expect(await night({ pages: { '/anna': 200, '/feed': 500 } })).toBe(
    'pass: the site at web:80 has 1 link that fails with status 500 (2 links tested)',
  );
  const worse = { pages: { '/anna': 500, '/feed': 500 } };
  expect(await night(worse)).toBe(
    'fail: the site at web:80 has 2 links that fail with status 500 (2 links tested); 1 of the failing links worked in an earlier drill',
  );
  expect(await night(worse)).toMatch(/^fail/);
  await accept('it loads a font');
  expect(await night(worse)).toMatch(/^pass/);
  expect(await readFile(file, 'utf8')).not.toContain('anna');
});
