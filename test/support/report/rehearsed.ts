// Sample journals of drills that rehearsed a runbook: a script that went on after an error, a page in Markdown, and a long script.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { JournalEvent, RunbookFact } from '../../../src/drill/events.ts';
import { START, storedSample } from './stored.ts';

const FOLDER = join(import.meta.dirname, '../../fixtures/runbooks');

type Line = RunbookFact['lines'][number];
/** What a line did that is worth a word, by a text that only this line has. */
type Told = Readonly<Record<string, Partial<Omit<Line, 'line' | 'text'>>>>;

interface Rehearsal {
  /** In the folder of the fixtures. */
  readonly from: string;
  readonly file: string;
  readonly told: Told;
  readonly exitCode?: number | null;
}

/** Most lines of a runbook are over at once. */
const QUICK = 0.004;
const IS_NO_COMMAND = /^\s*(#|$|(fi|done|else|\}|\w+\(\) \{)\s*$)/;

function rehearse({ from, file, told, exitCode = 0 }: Rehearsal): RunbookFact {
  const text = readFileSync(join(FOLDER, from), 'utf8');
  const written = text.trimEnd().split('\n');
  const steps = file.endsWith('.md') ? findSteps(written) : [];
  const lines = written.map((line, index): Line => {
    const number = index + 1;
    const isInside = steps.length === 0 || steps.some(({ first, last }) => first <= number && number <= last);
    const runs = isInside && !IS_NO_COMMAND.test(line) && !written[index - 1]?.endsWith('\\');
    const [, more] = Object.entries(told).find(([part]) => line.includes(part)) ?? [];
    return {
      line: number,
      text: line,
      ...(runs ? { seconds: QUICK, times: 1, exitCode: null } : { seconds: null, times: 0, exitCode: null }),
      ...more,
    };
  });
  return {
    file,
    digest: createHash('sha256').update(text).digest('hex'),
    exitCode,
    seconds: lines.reduce((sum, { seconds }) => sum + (seconds ?? 0), 0),
    steps,
    lines,
  };
}

/** The blocks of a page, each named after the heading above it. */
function findSteps(lines: readonly string[]): RunbookFact['steps'] {
  const fences = lines.flatMap((line, index) => (line.startsWith('```') ? index : []));
  return fences.flatMap((open, index) =>
    index % 2 === 1
      ? []
      : {
          name:
            lines
              .slice(0, open)
              .findLast((line) => line.startsWith('#'))
              ?.replace(/^#+ /, '') ?? '',
          first: open + 2,
          last: fences[index + 1] ?? lines.length,
          mayFail: lines[open]?.includes('may-fail') ?? false,
        },
  );
}

const NOT_RUN = { seconds: null, times: 0 };

/** `pg_restore` fails in the middle, and the script ends with 0. */
export const shopRunbook = (): RunbookFact =>
  rehearse({
    from: 'shop.sh.txt',
    file: 'restore.sh',
    told: {
      'docker secret create': { seconds: 0.06 },
      'docker stack deploy': { seconds: 1.31 },
      'until docker exec': { seconds: 2.4, times: 7 },
      'sleep 2': { seconds: 12.1, times: 6 },
      'wait_for shop_db': { seconds: 0.02 },
      'psql -q': { seconds: 0.41 },
      pg_restore: { seconds: 3.72, exitCode: 1, note: 'the script went on' },
      'manage.py migrate': { seconds: 2.08, exitCode: 1, note: 'the script went on' },
      'manage.py reindex': NOT_RUN,
      'tar xz': { seconds: 41.6 },
      'chown -R': { seconds: 1.9 },
      'manage.py thumbnails': { seconds: 96.2 },
      'service update': { seconds: 0.3 },
    },
  });

/** Six steps, one of which may fail and does. */
export const directoryRunbook = (): RunbookFact =>
  rehearse({
    from: 'directory.md',
    file: 'directory.md',
    told: {
      'swarm init': { seconds: 2.2 },
      'restic snapshots': { seconds: 1.1 },
      'restic restore': { seconds: 14.9 },
      'zcat ': { seconds: 0.7 },
      'slapadd -q': { seconds: 38.4 },
      'docker stack deploy': { seconds: 1.4 },
      'until docker exec': { seconds: 9.3, times: 9 },
      'sso sessions revoke': { seconds: 0.9, exitCode: 1 },
      'ldapsearch -x': { seconds: 0.3 },
      'dn: uid': NOT_RUN,
      'mail: ana': NOT_RUN,
    },
  });

/** 300 lines for ten tenants. It hangs at the eighth. */
export const tenantsRunbook = (): RunbookFact => {
  const whole = rehearse({
    from: 'tenants.sh.txt',
    file: 'restore-all.sh',
    exitCode: null,
    told: {
      'this machine runs containers': NOT_RUN,
      '  exit 1': NOT_RUN,
      'tar xz': NOT_RUN,
      'files:/data alpine:3.20 \\': { seconds: 3.1 },
      'pg_restore -U postgres -d library': { seconds: 184.2 },
      'pg_restore -U': { seconds: 5.2 },
      'container library_web)" ./manage search': { seconds: 412 },
      'search rebuild': { seconds: 2.2 },
      'container museum_web)" ./manage migrate': { seconds: 3.3, exitCode: 1, note: 'the script went on' },
      'docker service update --force --detach museum_web': { seconds: 0.4 },
      'stack deploy --detach=true -c /opt/stacks/garage.yml': {
        seconds: 600,
        note: 'it did not end: nothing changed for ten minutes',
      },
    },
  });
  const end = whole.lines.findIndex(({ text }) => text.includes('stacks/garage.yml'));
  const lines = whole.lines.map((line, index) =>
    index > end ? { ...line, ...NOT_RUN, exitCode: null } : line,
  );
  return { ...whole, lines, seconds: lines.reduce((sum, { seconds }) => sum + (seconds ?? 0), 0) };
};

/** When the runbook begins in the journal of a stored backup, in seconds. */
const BEGINS = 20;

/** Returns the journal of a drill that restored a stored backup with this runbook. @param reason why it did not recover */
export function rehearsedSample(runbook: RunbookFact, name: string, reason?: string): JournalEvent[] {
  const ended = BEGINS + runbook.seconds;
  const stored = storedSample().map((event) =>
    event.event === 'plan' ? { ...event, name, title: `does ${runbook.file} bring ${name} back?` } : event,
  );
  const after = stored.filter(({ t }) => t > BEGINS).map((event) => delay(event, runbook.seconds));
  const step = { id: 90, parent: null, name: runbook.file, harness: false };
  return [
    ...stored.filter(({ t }) => t <= BEGINS),
    { t: BEGINS, event: 'step', ...step, at: new Date(Date.parse(START) + BEGINS * 1000).toISOString() },
    { t: ended, event: 'runbook', ...runbook },
    { t: ended, event: 'step-end', id: step.id, error: null },
    ...(reason === undefined ? after : [failure(ended, reason), ...after.slice(after.findIndex(isTeardown))]),
  ];
}

const isTeardown = (event: JournalEvent): boolean => event.event === 'phase' && event.phase === 'teardown';

function delay(event: JournalEvent, seconds: number): JournalEvent {
  const t = event.t + seconds;
  return 'at' in event
    ? { ...event, t, at: new Date(Date.parse(event.at) + seconds * 1000).toISOString() }
    : { ...event, t };
}

const failure = (t: number, reason: string): JournalEvent => ({
  t,
  event: 'failed',
  phase: 'restore',
  blame: 'finding',
  reason,
  detail: '',
});

/** By what they show. */
export const rehearsedSamples = (): Readonly<Record<string, JournalEvent[]>> => ({
  'a script that went on after an error': rehearsedSample(
    shopRunbook(),
    'shop',
    'line 24: `gunzip … | docker exec … pg_restore` exited with code 1, and the script went on',
  ),
  'a runbook in Markdown': rehearsedSample(directoryRunbook(), 'directory'),
  'a long script that hung': rehearsedSample(
    tenantsRunbook(),
    'tenants',
    'line 228: `docker stack deploy … garage` did not end',
  ),
});
