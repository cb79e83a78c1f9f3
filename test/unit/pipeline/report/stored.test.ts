// The report of a drill that restored a stored backup.
import { expect, test } from 'vitest';
import { buildReport } from '../../../../src/pipeline/report/build.ts';
import { renderReport } from '../../../../src/pipeline/report/html.ts';
import { storedSample } from '../../../support/report/stored.ts';

const report = buildReport(storedSample());
const textOf = (one: typeof report): string =>
  renderReport(one)
    .replaceAll(/<[^>]+>/g, ' ')
    .replaceAll('&#x2F;', '/')
    .replaceAll(/\s+/g, ' ');
const firstScreenOf = (one: typeof report): string => textOf(one).split(' Steps Phase ')[0] ?? '';

test('the RPA is the age of the backup when the recovery began', () => {
  expect(report).toMatchObject({ verdict: 'recovered', actual: { rpaSeconds: 1560, lostWrites: null } });
  const old = storedSample().map((event) =>
    event.event === 'artifact'
      ? { ...event, artifact: { ...event.artifact, createdAt: '2026-11-20T02:34:12.000Z' } }
      : event,
  );
  expect(buildReport(old)).toMatchObject({
    verdict: 'not-recovered',
    reason: 'RPO missed: RPA is 30 d, 26 h allowed',
  });
});

test('the first screen says what was not checked, and the page has the path and what the lab changed', () => {
  for (const text of ['everything that production had', 'volume cache', ':8080/'])
    expect(firstScreenOf(report)).toContain(text);
  for (const text of ['/srv/uploads', 'reserves no memory']) expect(textOf(report)).toContain(text);
});

test('it names a service with restored data that nothing queried', () => {
  const detail = 'no expectation checks that the service etcd can read its data';
  const silent = storedSample().map((event) =>
    event.event === 'check' && event.check.name === 'the expectations need the data'
      ? {
          ...event,
          check: {
            ...event.check,
            name: 'every service with restored data was queried',
            result: 'unproven',
            required: false,
            detail,
          },
        }
      : event,
  );
  const named = buildReport(silent as never);
  expect(named.verdict).toBe('recovered');
  expect(firstScreenOf(named)).toContain(detail);
});

test('a drill that makes its own backup has no such section', () => {
  const others = storedSample().map((event) =>
    event.event === 'plan' ? { ...event, stored: undefined } : event,
  );
  expect(renderReport(buildReport(others as never))).not.toContain('What was restored');
});
