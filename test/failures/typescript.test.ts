// Failures and recoveries as functions: a new scenario, and recoveries with a mistake.
import { AS_PROJECT, changing, green, red, testVariants } from './support/variants.ts';

const DROP = `app.run('db', 'psql -U shop -c "DROP TABLE orders"')`;

await testVariants({
  'emptied-directory': {
    stack: changing({ db: { volumes: ['./postgres:/var/lib/postgresql/data'] } }),
    fields: AS_PROJECT,
    code: `disaster: (app) => app.removeData('db'), recover: (app) => app.restore('db')`,
    expected: { '': green('db') },
  },
  // It damages what it has restored, and puts the backup over the uploads, which have survived.
  'does-harm': {
    fields: {},
    code: `disaster: (app) => ${DROP},
      async recover(app) {
        await app.restore('db');
        await ${DROP};
        await app.run('web', 'tar -xzf - -C /uploads', { input: Buffer.from(await app.run('backup', 'base64 $(ls /backups/uploads-* | tail -1)'), 'base64') });
      }`,
    expected: {
      '': {
        ...red('table-missing', { table: 'orders' }),
        others: [{ code: 'data-rolled-back', is: 'fault', subject: 'volume uploads' }],
      },
    },
  },
  'not-started': {
    fields: { disaster: 'power-cut' },
    code: 'recover: async () => undefined',
    expected: { '.power-cut': red('nodes-not-recovered', { nodes: ['manager-1'] }) },
  },
  'not-forced': {
    fields: { nodes: { managers: 3 }, disaster: 'quorum-lost' },
    code: 'recover: (app) => lib.recoveries.replaceLostNodes(app.swarm)',
    expected: { '.quorum-lost': red('quorum-not-restored', { running: 1, managers: 3 }) },
  },
});
