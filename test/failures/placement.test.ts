// A stack that lets a service start without its data is red after a total loss, too, and the first sentence names the mistake.
import { expect } from 'vitest';
import { AS_PROJECT, changing, type Expected, green, on, red, testVariants } from './support/variants.ts';

const nodes = { managers: 1, workers: 1 };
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
  directory: {
    stack: changing({
      db: { deploy: undefined, volumes: ['db:/var/lib/postgresql/data', '/srv/notes:/notes'] },
    }),
    fields: { nodes, disaster: 'power-cut' },
    expected: {
      '.power-cut': saying('inconclusive', 'pinned-only-by-directory', { directory: '/srv/notes' }),
    },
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
  'empty-image-volume': {
    stack: changing({ tools: { image: 'postgres:17', entrypoint: ['sleep', 'infinity'], init: true } }),
    fields: { disaster: 'stack-removed' },
    expected: { '.stack-removed': green() },
  },
  'beside-the-image-volume': {
    stack(stack) {
      const environment = {
        ...(stack.services['db']?.['environment'] as object),
        PGDATA: '/var/lib/postgresql/17',
      };
      changing({ db: { ...ABOVE, environment } })(stack);
    },
    fields: { disaster: 'power-cut' },
    expected: { '.power-cut': green() },
  },
});
