// Every restore target has a drill with a name of its own.
import { expect, test } from 'vitest';
import { nameCases } from '../../../../src/drill-kinds/backup-job/name-cases.ts';

const partsOf = (...targets: string[]): string[] => nameCases(targets).map(({ part }) => part);

test('keeps the names that 0.5.0 gave to targets in ASCII', () => {
  expect(nameCases(['db', './My Data', 'my_data', '.'])).toEqual(
    ['db', 'my-data', 'my-data-3', 'data'].map((part) => ({ part })),
  );
});

test('numbers a name that another target has, and gives it no history', () => {
  expect(nameCases(['./data', 'data', 'data-2', 'data-2-2'])).toEqual(
    ['data', 'data-2', 'data-2-3', 'data-2-2'].map((part) => ({ part })),
  );
  expect(partsOf('data-3', './data', 'data')).toEqual(['data-3', 'data', 'data-3-2']);
});

test('keeps the letters of any script, and knows what 0.5.0 made of them', () => {
  expect(nameCases(['./Данные', './写真/2026', './bu\u0308cher', './फ़ोटो'])).toEqual([
    { part: 'данные', releasedPart: 'data' },
    { part: '写真-2026', releasedPart: '2026' },
    { part: 'bücher', releasedPart: 'bu-cher' },
    { part: 'फ़ोटो', releasedPart: 'data-4' },
  ]);
});

test('shortens long names to what a file system takes, and still tells them apart', () => {
  const long = '写'.repeat(80);
  const parts = partsOf(`./a/${long}`, `./b/${long}`);
  expect(new Set(parts).size).toBe(2);
  expect(Math.max(...parts.map((part) => Buffer.byteLength(part)))).toBeLessThan(170);
});
