import { expect, test } from 'vitest';
import type { JournalEvent } from '../../../../src/drill/events.ts';
import type { RestoreForecast } from '../../../../src/model/restore-forecast.ts';
import { buildReport } from '../../../../src/pipeline/report/build.ts';
import { renderIndex, renderReport } from '../../../../src/pipeline/report/html.ts';
import { buildRun } from '../../../../src/pipeline/report/run.ts';
import type { Report } from '../../../../src/pipeline/report/schema.ts';
import { createPalette } from '../../../../src/terminal/palette.ts';
import { formatDrill } from '../../../../src/terminal/summary.ts';
import { recoveredSample } from '../../../support/report/samples.ts';

const COMMAND = 'swarm-drill restore shop';
const EMPTY: RestoreForecast = { refusals: [], requirements: [], gaps: [], warnings: [] };
const REFUSED = { refusals: [{ subject: 'secret key', detail: 'is external', fix: 'Give it a file.' }] };

const reportWith = (forecast?: Partial<RestoreForecast>): Report =>
  buildReport(
    recoveredSample().flatMap((event): JournalEvent[] =>
      event.event === 'plan'
        ? [
            { ...event, stored: true, restoreCommand: COMMAND },
            ...(forecast ? [{ event: 'restore-forecast', t: event.t, ...EMPTY, ...forecast } as const] : []),
          ]
        : [event],
    ),
  );

const headerOf = (page: string): string => page.slice(page.indexOf('<header'), page.indexOf('</header>'));

test('shows a refusal and its remedy on the first screen, the run’s page and the terminal, and keeps the verdict', () => {
  const report = reportWith(REFUSED);
  const [row = ''] = /<tr class="good"[^]*?<\/tr>/.exec(renderIndex(buildRun([report]), 'run')) ?? [];
  for (const text of [headerOf(renderReport(report)), row, formatDrill(report, createPalette()).join('\n')]) {
    expect(text).toMatch(/secret key.*is external.*Give it a file/s);
    expect(text).not.toContain('Nothing has to be repaired');
  }
  expect(report.verdict).toBe('recovered');
});

test('offers the command only if the restore would start', () => {
  expect(renderReport(reportWith({}))).toContain(COMMAND);
  expect(renderReport(reportWith(REFUSED))).not.toContain(COMMAND);
});

test('offers the command for an older journal without a forecast', () => {
  expect(renderReport(reportWith())).toContain(COMMAND);
});

test('lists requirements and gaps', () => {
  const page = renderReport(
    reportWith({
      requirements: [{ subject: 'service web', detail: 'needs at least 8 CPUs' }],
      gaps: [{ subject: 'radio', detail: 'it has no entry', fix: 'Add one.', isDeclared: false }],
    }),
  );
  expect(page).toMatch(/Requirements for the new machine.*8 CPUs.*would not be restored.*radio/s);
  expect(headerOf(page)).toContain('would skip radio');
});
