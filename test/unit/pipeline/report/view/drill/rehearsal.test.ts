// What the page says about a runbook of the user's.
import { describe, expect, test } from 'vitest';
import type { RunbookFact } from '../../../../../../src/model/runbook.ts';
import { buildReport } from '../../../../../../src/pipeline/report/build.ts';
import { renderReport } from '../../../../../../src/pipeline/report/html.ts';
import { buildRehearsal } from '../../../../../../src/pipeline/report/view/drill/rehearsal-view.ts';
import {
  directoryRunbook,
  rehearsedSample,
  shopRunbook,
  tenantsRunbook,
} from '../../../../../support/report/rehearsed.ts';
import { recoveredSample } from '../../../../../support/report/samples.ts';

const allLines = (runbook: RunbookFact) => buildRehearsal(runbook, 1).parts.flatMap(({ lines }) => lines);
const lineWith = (runbook: RunbookFact, text: string) =>
  allLines(runbook).find((line) => line.text.includes(text));

describe('above the runbook', () => {
  test('lists the lines that failed in their order, then the longest first', () => {
    const { topic, top } = buildRehearsal(shopRunbook(), 1);
    expect(topic).toBe('What failed, then what took longest');
    expect(top.map(({ line, told, time }) => [line, told, time])).toEqual([
      [24, 'Exit 1: the script went on', '3.7 s'],
      [26, 'Exit 1: the script went on', '2.1 s'],
      [36, '', '1 min 36 s'],
      [32, '', '41.6 s'],
      [15, '', '12.1 s'],
    ]);
  });

  test('shows a line that failed and took longest only once', () => {
    const { top } = buildRehearsal(tenantsRunbook(), 1);
    expect(top.map(({ line }) => line)).toEqual([213, 228, 190, 185]);
  });

  test('names the first eight of many failures, and counts the others', () => {
    const runbook = shopRunbook();
    const lines = runbook.lines.map((line) => ({ ...line, exitCode: line.seconds === null ? null : 127 }));
    const { top, moreFailed } = buildRehearsal({ ...runbook, lines }, 1);
    expect(top).toHaveLength(8);
    expect(moreFailed).toBe('14 more lines');
  });

  test.each([
    [
      'warns of an exit code that hides failures',
      shopRunbook(),
      'It exited with code 0 after 2 min 42 s, although 2 lines failed',
    ],
    [
      'counts failures of a script that says so',
      { ...shopRunbook(), exitCode: 1 },
      'It exited with code 1 after 2 min 42 s; 2 lines failed',
    ],
    ['says that a script hung', tenantsRunbook(), 'It did not end, and was stopped after 21 min 10 s'],
    [
      'forgives what may fail',
      directoryRunbook(),
      'It exited with code 0 after 1 min 9 s; all failures were allowed',
    ],
    [
      'says that nothing failed',
      { ...directoryRunbook(), lines: [], seconds: 1 },
      'It exited with code 0 after 1.0 s; no line failed',
    ],
  ])('%s', (_, runbook, outcome) => {
    expect(buildRehearsal(runbook, 1).outcome).toBe(outcome);
  });
});

describe('at each line', () => {
  test('shows its time, how often it ran and its exit code', () => {
    expect(lineWith(shopRunbook(), 'sleep 2')).toMatchObject({ time: '12.1 s', times: '6 times', exit: '' });
    expect(lineWith(shopRunbook(), 'pg_restore')).toMatchObject({ exit: 'exit 1', tone: 'bad' });
    expect(lineWith(shopRunbook(), 'reindex')).toMatchObject({ time: '', times: false, exit: '' });
  });

  test('marks the line at which the script was stopped as failed, although it has no exit code', () => {
    expect(lineWith(tenantsRunbook(), 'stacks/garage.yml')).toMatchObject({ exit: '', hasFailed: true });
  });

  test('does not call the failure of a step that may fail one', () => {
    expect(lineWith(directoryRunbook(), 'sso sessions revoke')).toMatchObject({
      hasFailed: false,
      tone: 'open',
      exit: 'exit 1',
      note: 'This step may fail',
    });
  });

  test('is grey where nothing ran, but not in the middle of a command', () => {
    const isQuiet = (text: string) => lineWith(tenantsRunbook(), text)?.isQuiet;
    expect(isQuiet('usage:')).toBe(true);
    expect(isQuiet('tar xz -C /data <"$BACKUP/harbour')).toBe(false);
    expect(isQuiet('tar xz -C /data <"$BACKUP/market')).toBe(true);
  });

  test('gives a heading of a page the time of its steps', () => {
    expect(lineWith(directoryRunbook(), '## 2.')).toMatchObject({ isHeading: true, time: '16.0 s' });
    expect(lineWith(shopRunbook(), '# secrets first')).toMatchObject({ isHeading: false, time: '' });
  });
});

/** Returns the lines of the script as a browser shows them. */
const shownLines = (html: string): string[] => {
  const entities = {
    lt: '<',
    gt: '>',
    amp: '&',
    quot: '"',
    '#39': "'",
    '#x2F': '/',
    '#x60': '`',
    '#x3D': '=',
  };
  const [, listing = ''] = /<div class="listing">([^]*?)<\/div>/.exec(html) ?? [];
  return [...listing.matchAll(/<code>([^]*?)<\/code>/g)].map(([, code = '']) =>
    code.replaceAll(
      /&([^;]+);/g,
      (entity, name: string) => entities[name as keyof typeof entities] ?? entity,
    ),
  );
};

describe('the page', () => {
  test.each([
    ['tabs, quotes, tags and 400 columns', shopRunbook()],
    ['Markdown', directoryRunbook()],
    ['300 lines', tenantsRunbook()],
  ])('shows every line as it is written: %s', (_, runbook) => {
    const html = renderReport(buildReport(rehearsedSample(runbook, 'shop')));
    expect(shownLines(html)).toEqual(runbook.lines.map(({ text }) => text));
    expect(html).not.toContain('<picture>');
  });

  test('leads from each failed or long line to its place in the runbook, which is never folded', () => {
    const runbook = tenantsRunbook();
    const html = renderReport(buildReport(rehearsedSample(runbook, 'tenants')));
    const visible = buildRehearsal(runbook, 1).parts.flatMap(({ fold, lines }) => (fold ? [] : lines));
    for (const { id } of buildRehearsal(runbook, 1).top) {
      expect(html).toContain(`<a href="#${id}">`);
      expect(html).toContain(`<li id="${id}"`);
      expect(visible.map((line) => line.id)).toContain(id);
    }
  });

  test('tells the runbook of the user from the commands of the drill', () => {
    const event = { t: 60, event: 'runbook' as const, ...shopRunbook() };
    const html = renderReport(buildReport([...recoveredSample(), event]));
    expect(html).toContain('<h2 id="rehearsal-1">Your runbook: restore.sh</h2>');
    expect(html).toContain('<h2 id="runbook">The drill&#39;s commands</h2>');
    expect(html).toContain('What the drill did besides your runbook');
  });

  test('has a section for each of two runbooks, with places of their own', () => {
    const event = { t: 60, event: 'runbook' as const, ...shopRunbook() };
    const html = renderReport(buildReport([...recoveredSample(), event, event]));
    const ids = [...html.matchAll(/ id="([^"]+)"/g)].map(([, id]) => id);
    expect(ids).toContain('rehearsal-2-line-24');
    expect(new Set(ids).size).toBe(ids.length);
  });
});
