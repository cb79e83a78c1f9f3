import { expect, test } from 'vitest';
import { rewordEvent } from '../../../src/drill/reword-event.ts';

test("the list of changes names a bind mount as the compose file does, and keeps the mount's key", () => {
  const check = (name: string) => ({
    event: 'check',
    subject: '/srv/shop/data',
    comparison: {
      of: '/srv/shop/data',
      changes: [
        { text: `folder media (${name}): 3 files`, accept: 'swarm-drill accept shop /srv/shop/data/media' },
      ],
    },
  });
  expect(rewordEvent(check('/srv/shop/data'), (text) => text.replace('/srv/shop', '.'))).toEqual(
    check('./data'),
  );
});

test("an expectation's sentence is reworded like its name", () => {
  const check = (path: string) => ({
    event: 'check',
    name: `${path}: at least 1`,
    claim: `${path} should have at least 1 file`,
  });
  expect(rewordEvent(check('/srv/shop/data'), (text) => text.replace('/srv/shop', '.'))).toEqual(
    check('./data'),
  );
});
