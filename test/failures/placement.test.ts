// A stack that lets a service start without its data is red after a total loss, too, and the first sentence names the mistake.
import { expect } from 'vitest';
import { AS_PROJECT, changing, green, on, red, testVariants } from './support/variants.ts';

const AT_DB = { service: 'db', at: expect.stringMatching(/stack\.yml, line 2$/) };
const ABOVE = { volumes: ['db:/var/lib/postgresql'] };
const HIDDEN = { service: 'db', path: '/var/lib/postgresql/data' };
const FREE = { deploy: undefined };

await testVariants({
  'above-with-sidecar': {
    stack: changing({ db: ABOVE, backup: on('node.hostname != build-1') }),
    fields: { nodes: { managers: 1, workers: 1 } },
    expected: {
      '': {
        ...red('volume-above-data', HIDDEN),
        others: [
          { code: 'may-start-on-empty-volume', is: 'fault', params: { service: 'backup', isBackup: true } },
        ],
        more: ({ checks }) =>
          expect(
            checks.flatMap(({ reasons = [] }) => reasons).find(({ code }) => code === 'placement-not-tested'),
          ).toMatchObject({ params: { pins: [{ services: expect.arrayContaining(['web']) }] } }),
      },
    },
  },
  moved: {
    stack: changing({ db: FREE, web: FREE, backup: FREE }),
    fields: { nodes: { managers: 3 }, disaster: 'node-cut-off' },
    expected: { '.node-cut-off': red('started-on-empty-volume', { ...AT_DB, home: 'manager-1' }) },
  },
  anonymous: {
    stack: changing({ db: { volumes: ['/var/lib/postgresql/data'] } }),
    fields: { disaster: 'power-cut' },
    expected: { '.power-cut': red('anonymous-volume-lost', AT_DB) },
  },
  // A container of a project keeps its anonymous volumes until it is removed.
  'project-above': {
    stack: changing({ db: { ...ABOVE, ...FREE }, web: FREE, backup: FREE }),
    fields: AS_PROJECT,
    expected: { '': green('db', 'uploads') },
  },
  'project-removed': {
    stack: changing({ db: ABOVE, web: { volumes: ['uploads:/uploads', '/exports'] } }),
    fields: { ...AS_PROJECT, disaster: 'stack-removed' },
    expected: {
      '.stack-removed': {
        verdict: 'not-recovered',
        others: [
          { code: 'volume-above-data', is: 'fault', params: HIDDEN },
          { code: 'anonymous-volume-lost', is: 'fault', params: { service: 'web', path: '/exports' } },
        ],
      },
    },
  },
});
