import { expect, test } from 'vitest';
import { buildReport } from '../../../../src/pipeline/report/build.ts';
import { renderReport } from '../../../../src/pipeline/report/html.ts';
import { recoveredSample } from '../../../support/report/samples.ts';

const SOCKET = 'connect ENOENT /proc/4711/root/run/docker.sock';

test.each([SOCKET, `it does not listen: ${SOCKET}`])('says without the socket of an engine: %s', (reason) => {
  const because = `the engine of m1: ${reason}`;
  const events = recoveredSample().map((event) =>
    event.event === 'wait' || event.event === 'wait-end' ? { ...event, because } : event,
  );
  const html = renderReport(buildReport(events));
  expect(html).toContain('the engine of m1: it does not listen yet');
  expect(html).not.toContain('/proc/4711');
});
