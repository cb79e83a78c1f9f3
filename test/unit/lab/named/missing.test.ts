// What a drill says of images that the lab could not get.
import { expect, test } from 'vitest';
import type { LabFacts } from '../../../../src/lab/lab.ts';
import { requireImages } from '../../../../src/lab/named/missing.ts';

const MISSING = [
  { name: 'web:', reason: 'expected a name', blame: 'usage' },
  { name: 'web:1', reason: 'denied', blame: 'finding' },
  { name: 'db:1', reason: 'no such host', blame: 'lab' },
] as const;
const lab = { missingImages: MISSING } as unknown as LabFacts;

test.for([
  [['db:1'], 'lab', 'no image "db:1": no such host'],
  [['db:1', 'web:1'], 'finding', 'no image "web:1": denied; no image "db:1": no such host'],
  [['web:1', 'web:'], 'usage', 'no image "web:": expected a name; no image "web:1": denied'],
] as const)('lists all of them, and the gravest decides: %s', ([names, blame, message]) => {
  const images = names.map((name) => ({ name }));
  expect(() => requireImages(lab, images)).toThrow(
    expect.objectContaining({ code: 'no-image', blame, message }),
  );
});

test('gives the hint of the wrong name, which has to be corrected first', () => {
  const missingImages = [
    { ...MISSING[1], hint: 'Log in.' },
    { ...MISSING[0], hint: 'Correct the name.' },
  ];
  expect(() => requireImages({ missingImages }, missingImages)).toThrow(
    expect.objectContaining({ hint: 'Correct the name.' }),
  );
});

test('says nothing to a drill that needs none of them', () => {
  expect(() => requireImages(lab, [{ name: 'other:1' }])).not.toThrow();
});
