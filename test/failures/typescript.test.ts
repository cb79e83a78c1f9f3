// Failures and recoveries as functions: a new scenario, and recoveries with a mistake.
import { green, red, testVariants } from './support/variants.ts';

const THREE_MANAGERS = { managers: 3 };
const DROP = `app.run('db', 'psql -U shop -c "DROP TABLE orders"')`;

await testVariants({
  'two-accidents': {
    fields: {},
    code: `async disaster(app) { await app.run('web', 'rm -r /uploads/invoices'); await ${DROP}; },
      recover: (app) => app.restore(['db', 'uploads'])`,
    expected: { '': green('db', 'uploads') },
  },
  'rolls-back': {
    fields: {},
    code: `disaster: (app) => ${DROP},
      async recover(app) {
        await app.restore('db');
        await app.run('web', 'tar -xzf - -C /uploads', { input: Buffer.from(await app.run('backup', 'base64 $(ls /backups/uploads-* | tail -1)'), 'base64') });
      }`,
    expected: { '': red('data-rolled-back', { subject: 'volume uploads' }) },
  },
  'damages-afterwards': {
    fields: {},
    code: `disaster: (app) => ${DROP}, async recover(app) { await app.restore('db'); await ${DROP}; }`,
    expected: { '': red('table-missing', { table: 'orders' }) },
  },
  'not-replaced': {
    fields: { nodes: THREE_MANAGERS, disaster: 'manager-lost' },
    code: 'recover: async () => undefined',
    expected: { '.manager-lost': red('nodes-not-recovered', { nodes: ['manager-1'] }) },
  },
  'not-forced': {
    fields: { nodes: THREE_MANAGERS, disaster: 'quorum-lost' },
    code: 'recover: (app) => lib.recoveries.replaceLostNodes(app.swarm)',
    expected: { '.quorum-lost': red('quorum-not-restored', { running: 1, managers: 3 }) },
  },
});
