// What changed between the last recovered run of a drill and a later one that did not recover.
import { comparableText } from '../../../support/redaction/shown-text.ts';
import type { Report } from '../../../pipeline/report/schema.ts';
import { formatOthers } from '../../../pipeline/report/measure/side-by-side.ts';
import { formatLossWindow, formatObjective, formatTime } from '../../../pipeline/report/view/format.ts';
import { sha256 } from '../../../support/sha256.ts';
import { type Occurrence, readReport } from '../../history/past-run.ts';
import { formatSize } from '../../../support/size.ts';

export type Difference = Awaited<ReturnType<typeof findDifferences>>[number];

/** Facts about a drill in one run, by what they are about; those that differ are a difference. */
type Facts = Readonly<Record<string, string>>;

/**
 * Compares what is known of the two runs. The ledger has engine, amount of data, method, objectives, commit and times; their reports,
 * as far as they are still there, also have images, kernel, lab and the drill's text.
 * @param reports the directory of all runs
 * @returns nothing without two runs
 */
export async function findDifferences(
  reports: string,
  before: Occurrence | undefined,
  now: Occurrence | undefined,
) {
  if (!before || !now || before === now) return [];
  const [past, present] = await Promise.all([readReport(reports, before), readReport(reports, now)]);
  const [a, b] = [
    collectFacts(before, asComparable(past, present)),
    collectFacts(now, asComparable(present, past)),
  ];
  return Object.keys({ ...a, ...b }).flatMap((what) => {
    const [was = 'none', is = 'none'] = [a[what], b[what]];
    return was === is ? [] : [{ what, before: was, now: is }];
  });
}

const asComparable = (report: Report | undefined, other: Report | undefined): Report | undefined =>
  report && other && { ...report, text: comparableText(report.text, other.text) };

const collectFacts = ({ run, result }: Occurrence, report: Report | undefined): Facts => ({
  commit: run.commit || 'not known',
  'swarm-drill': run.tool || 'not known',
  'engine in the nodes': result.engine || 'not known',
  'amount of data': result.size,
  method: result.method,
  RTO: formatObjective(result.rto),
  RPO: formatObjective(result.rpo),
  ...(report && collectFromReport(report)),
  'recovery time': formatTime(result.rta),
  'data loss window': formatLossWindow(result.rpa, result.rpaIsLowerBound),
  'time of the drill': formatTime(result.total),
  'stored by the backup': formatSize(result.bytes),
  'other drills at the same time': result.others === null ? 'not known' : formatOthers(result.others),
});

const collectFromReport = ({ environment, topology, text, seed }: Report): Facts => ({
  'drill file': text === '' ? 'not known' : `${text.split('\n').length} lines, ${sha256(text).slice(0, 12)}`,
  seed,
  managers: String(topology.managers),
  workers: String(topology.workers),
  ...(environment && {
    'engine of the lab': environment.engine,
    kernel: environment.kernel,
    lab: environment.lab,
    ...Object.fromEntries(
      environment.images.map(({ role, reference, digest }) => [
        `image for ${role}`,
        `${reference} ${digest.slice(0, 19)}`,
      ]),
    ),
  }),
});
