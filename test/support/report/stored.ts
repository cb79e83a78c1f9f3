// A sample journal of a drill that restored a stored backup.
import type { JournalEvent } from '../../../src/drill/events.ts';
import { JOURNAL_VERSION } from '../../../src/formats/journal/versions.ts';
import type { CheckResult } from '../../../src/model/check.ts';
import { Recorder } from './recorder.ts';

const check = (name: string, excluded: { what: string; count: number }[] = []) => ({
  name,
  result: 'pass' as const,
  required: true,
  compared: 1,
  mismatched: 0,
  detail: '1 compared, all equal',
  differences: [],
  doesNotProve: 'anything else',
  excluded,
  aspects: [],
  seconds: 0.1,
});

export const START = '2026-12-20T03:00:00.000Z';

/** Last night's backup of a shop, 26 minutes after it was made. */
export function storedSample(): JournalEvent[] {
  const drill = new Recorder(START);
  drill.record(0, {
    event: 'plan',
    journal: JOURNAL_VERSION,
    name: 'shop',
    title: 'does the last backup bring shop back?',
    failure: 'production is gone, its backup is left',
    file: 'drills/shop.drill.yml',
    text: 'stack: { shop: ../deploy/shop.yml }\n',
    topology: { managers: 1, workers: 0 },
    objectives: { rtoSeconds: 4 * 3600, rpoSeconds: 26 * 3600 },
    subject: null,
    seed: '5eed',
    size: 'small',
    rerunCommand: 'npx swarm-drill run shop',
    tags: ['nightly'],
    stored: true,
    at: drill.at(0),
    pid: 1,
  });
  drill.phase(1, 'backup');
  drill.phase(2, 'provision');
  drill.phase(10, 'disaster');
  drill.record(11, {
    event: 'proof',
    rows: [
      { what: 'uploads', id: 'shop_uploads', before: 'in production', after: 'not on manager-1, a new node' },
    ],
  });
  drill.record(12, { event: 'mark', mark: 'disaster', at: drill.at(12) });
  drill.phase(12, 'restore');
  drill.step('restore uploads', 12, 20);
  drill.record(20, {
    event: 'artifact',
    artifact: {
      method: 'restic repository s3:https://s3.example/backup',
      name: 'uploads: /srv/uploads',
      bytes: 2900,
      sha256: 'a'.repeat(64),
      createdAt: '2026-12-20T02:34:12.000Z',
      encrypted: true,
      seconds: 8,
      stopped: [],
      limits: [],
      loses: [],
    },
  });
  drill.record(21, { event: 'adapted', differences: ['web: reserves no memory'] });
  drill.phase(21, 'first-response');
  drill.step('select count(*) from orders: at least 20000', 21, 24);
  drill.record(24, { event: 'mark', mark: 'first-response', at: drill.at(24) });
  drill.phase(24, 'verify');
  drill.record(25, {
    event: 'check',
    check: {
      ...check('select count(*) from orders: at least 20000'),
      kind: 'expectation',
      subject: 'select count(*) from orders: at least 20000',
      doesNotProve: 'anything that the expectation does not ask',
    },
  });
  drill.record(26, { event: 'mark', mark: 'proven', at: drill.at(26) });
  drill.record(26, {
    event: 'coverage',
    rows: [
      {
        object: 'volume cache',
        count: null,
        checkedBy: [],
        reason: 'no expectation looks at it',
        excluded: [],
      },
    ],
  });
  drill.record(30, {
    event: 'check',
    check: {
      ...check('the expectations need the data', [
        { what: ':8080/ answers with status 200 holds without any data', count: 1 },
      ]),
      kind: 'needs-data',
    },
  });
  drill.phase(31, 'teardown');
  drill.record(33, { event: 'cleanup', cleanup: { before: {}, after: {}, leaked: [], errors: [] } });
  drill.record(34, { event: 'end', at: drill.at(34) });
  return drill.events();
}

/** The same drill with one more check. */
export function storedSampleWith(more: Partial<CheckResult>): JournalEvent[] {
  const events = storedSample();
  const last = events.findLastIndex(({ event }) => event === 'check');
  return events.toSpliced(last + 1, 0, { t: 30, event: 'check', check: { ...check('another'), ...more } });
}

export const NO_WEB_SERVER = {
  name: 'the application answers',
  kind: 'application-answers',
  result: 'unproven',
  required: false,
  notChecked: true,
  compared: 0,
  detail: 'no service has a port that speaks HTTP',
} as const;

const LOSS = 'table orders (db): 9 rows on 2026-12-20, down from 20,090 on 2026-12-19';

/** The same drill with its source, and with a counted database. @param rows 9 are a loss */
export function countedSample(rows = 20_120): JournalEvent[] {
  const history = [20_060, 20_090].map((count, day) => ({
    takenAt: `2026-12-1${8 + day}T02:34:00.000Z`,
    count,
  }));
  const changes = [{ text: LOSS, isLoss: true, accept: 'npx swarm-drill accept shop orders' }];
  const events = storedSampleWith({
    name: 'db: nothing is missing compared with earlier backups',
    kind: 'has-all',
    subject: 'db',
    data: {
      name: 'db',
      unit: 'rows',
      restored: rows,
      tables: 3,
      expected: { count: 20_090, from: 'previous backup' },
      history,
      backups: { count: 14, oldestAt: '2026-11-01T02:34:00.000Z' },
    },
    comparison: { of: 'db', production: false, backups: 2, last: null, changes: rows === 9 ? changes : [] },
    ...(rows === 9 && { result: 'fail', mismatched: 1, differences: [LOSS] }),
  });
  const repository = 'restic repository rest:https://key:hunter2@backup.example/shop?token=1';
  return events.toSpliced(
    2,
    0,
    { t: 1, event: 'source', repository, id: 'snapshot 1a2b3c4d', takenAt: '2026-12-20T02:34:12.000Z' },
    { t: 1, event: 'newest-record', of: 'db', column: 'orders.at', changedAt: '2026-12-20T02:31:00.000Z' },
  );
}
