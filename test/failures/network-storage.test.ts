// Data on network storage survives the loss of a node: the drill does not restore it, and no command of the report does.
// A share that has lost its data is vacated, and then restored.
import { expect } from 'vitest';
import { changing, type Expected, green, on, type Stack, testVariants } from './support/variants.ts';

const NFS = { driver_opts: { type: 'nfs', o: 'addr=nas.example,rw', device: ':/export' } };
const CIFS = { driver_opts: { type: 'cifs', device: '//nas.example/shop' } };
const PLUGIN = { driver: 'rclone' };
const TWO_NODES = { managers: 1, workers: 1 };

/** In the order of the example: the database, then the uploads. */
const storing =
  (...definitions: readonly object[]) =>
  ({ volumes }: Stack): void => {
    for (const [index, name] of Object.keys(volumes).slice(0, 2).entries())
      volumes[name] = definitions[index];
  };

const restoring = (...targets: string[]): Expected => ({
  verdict: 'recovered',
  more(report) {
    green(...targets).more?.(report);
    expect(JSON.stringify(report).match(/(?<=--only )\w+/g) ?? []).toEqual(targets);
  },
});

await testVariants({
  // Swarm restarts the server, which would fill the empty share again before the restore.
  'removed-share': {
    stack: storing(NFS, {}),
    fields: { disaster: 'volume-removed' },
    expected: {
      '.volume-removed.db': {
        verdict: 'recovered',
        more: (report) => expect(JSON.stringify(report)).toContain('move the data off shop_db'),
      },
      '.volume-removed.uploads': restoring('uploads'),
    },
  },
  // The database recovers from its crash on the new node.
  'all-shared': {
    stack(stack) {
      storing(PLUGIN, CIFS)(stack);
      const worker = on('node.role == worker');
      changing({ db: worker, web: worker, backup: worker })(stack);
    },
    fields: { nodes: TWO_NODES },
    code: `disaster: (app) => lib.disasters.destroyNodes(app.swarm, app.nodeOf('db')),
      async recover(app) { await lib.recoveries.replaceLostNodes(app.swarm); await app.restore(app.targetsOn(app.nodeOf('db'))); }`,
    expected: { '': restoring() },
  },
});
