// How much there is to read: a green report as it opens, and the auditor's page on paper.
import type { Browser } from 'puppeteer-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { JournalEvent } from '../../src/drill/events.ts';
import { renderRunPage } from '../../src/records/evidence/export/run-page.ts';
import { readRunView } from '../../src/records/evidence/export/view.ts';
import { buildReport } from '../../src/pipeline/report/build.ts';
import { renderReport } from '../../src/pipeline/report/html.ts';
import { countSheets, startBrowser } from '../support/browser.ts';
import { FACTS } from '../support/evidence/pages.ts';
import { named, SampleReports } from '../support/evidence/signed-run.ts';
import { needs } from '../support/needs.ts';
import { failureSamples } from '../support/report/disasters.ts';
import { notRecoveredSample, recoveredSample } from '../support/report/samples.ts';
import { countedSample } from '../support/report/stored.ts';

describe('the length of pages', needs('Chromium'), () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startBrowser();
  }, 120_000);
  afterAll(() => browser?.close());

  test.each([recoveredSample, countedSample])(
    'a green report opens with at most 600 words',
    async (sample) => {
      const report = buildReport(sample());
      const page = await browser.newPage();
      await page.setContent(renderReport(report));
      const read = async () => String(await page.evaluate('document.body.innerText'));
      expect((await read()).split(/\s+/).length).toBeLessThanOrEqual(600);
      await page.evaluate('document.querySelectorAll("details").forEach((one) => (one.open = true))');
      const unfolded = await read();
      const kept = [
        ...report.checks.map(({ name }) => name),
        ...report.artifacts.map(({ sha256 }) => sha256),
      ];
      expect(kept.filter((text) => !unfolded.includes(text))).toEqual([]);
    },
  );

  async function countPrintedPages(drills: readonly JournalEvent[][]): Promise<number | undefined> {
    await using reports = await SampleReports.create();
    // The second run has trends.
    await reports.addRun({ facts: FACTS, drills });
    const { directory } = await reports.addRun({
      facts: FACTS,
      drills,
      startedAt: '2027-01-01T02:15:07.120Z',
    });
    return await countSheets(renderRunPage(await readRunView(directory)));
  }

  test("the auditor's page of a run of every failure has at most two pages", async () => {
    expect([1, 2]).toContain(await countPrintedPages(failureSamples()));
  });

  test.each([1, 3, 30])(
    "the auditor's page of a run with %i drills has at most two pages",
    async (length) => {
      const samples = [() => countedSample(9), notRecoveredSample];
      const drills = Array.from({ length }, (_, index) =>
        named((samples[index] ?? recoveredSample)(), `drill-${index}`),
      );
      expect([1, 2]).toContain(await countPrintedPages(drills));
    },
  );
});
