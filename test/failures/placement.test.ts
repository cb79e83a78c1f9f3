// A stack that lets a service start without its data is red after a total loss, too, and the first sentence names the mistake.
import { expect } from 'vitest';
import { AS_PROJECT, changing, type Expected, green, on, red, testVariants } from './support/variants.ts';

const nodes = { managers: 1, workers: 1 };
const AT_DB = { service: 'db', at: expect.stringMatching(/stack\.yml, line 2$/) };
const ABOVE = { volumes: ['db:/var/lib/postgresql'] };
const HIDDEN = red('volume-above-data', { service: 'db', path: '/var/lib/postgresql/data' });

const saying = (verdict: Expected['verdict'], code: string, params: object): Expected => ({
  verdict,
  more: ({ checks }) =>
    expect(checks.flatMap(({ reasons = [] }) => reasons).find((one) => one.code === code)).toMatchObject({
      params,
    }),
});

await testVariants({
  sidecar: {
    stack: changing({ backup: on('node.hostname != build-1') }),
    fields: { nodes },
    expected: { '': red('may-start-on-empty-volume', { service: 'backup', isBackup: true }) },
  },
  external: {
    stack(stack) {
      stack.volumes['uploads'] = { external: true };
      changing({ web: { deploy: undefined }, backup: { deploy: undefined } })(stack);
    },
    fields: { nodes: { managers: 2 } },
    expected: {
      '': saying('recovered', 'placement-not-tested', {
        shared: ['volume uploads'],
        pins: [{ services: ['db'] }],
      }),
    },
  },
  moved: {
    stack: changing({ db: { deploy: undefined }, web: { deploy: undefined }, backup: { deploy: undefined } }),
    fields: { nodes: { managers: 3 }, disaster: ['node-cut-off', 'data-node-lost'] },
    expected: {
      '.node-cut-off': red('started-on-empty-volume', { ...AT_DB, home: 'manager-1' }),
      '.data-node-lost.manager-1': {
        verdict: 'not-recovered',
        more: ({ reason }) => expect(reason).toMatch(/^\w+ has no placement constraint/),
      },
    },
  },
  anonymous: {
    stack: changing({ db: { volumes: ['/var/lib/postgresql/data'] } }),
    fields: { disaster: 'power-cut' },
    expected: { '.power-cut': red('anonymous-volume-lost', AT_DB) },
  },
  above: {
    stack: changing({ db: ABOVE }),
    fields: { disaster: ['total-loss', 'power-cut'] },
    expected: { '': HIDDEN, '.power-cut': HIDDEN },
  },
  // A container of a project keeps its anonymous volumes until it is removed.
  'project-above': {
    stack: changing({
      db: { ...ABOVE, deploy: undefined },
      web: { deploy: undefined },
      backup: { deploy: undefined },
    }),
    fields: { ...AS_PROJECT, disaster: ['total-loss', 'stack-removed'] },
    expected: { '': green('db', 'uploads'), '.stack-removed': HIDDEN },
  },
});
