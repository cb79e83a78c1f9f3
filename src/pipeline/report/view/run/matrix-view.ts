// The comparison of methods: for each kind of data, a table of what was restored and a table of times and sizes.
import { formatSize } from '../../../../support/size.ts';
import type { MatrixRow, Run } from '../../schema.ts';
import { formatInteger, NOT_MEASURED, formatTime } from '../format.ts';
import { VERDICT_SIGNS } from '../verdict-view.ts';

type Seen = MatrixRow['aspects'][string];

/** What a cell shows. Screen readers read `words`, which is also the cell's tooltip. */
const CELLS: Readonly<Record<Seen['state'], { tone: string; mark: string; words: string }>> = {
  restored: { tone: 'good', mark: '✓', words: 'restored' },
  'documented loss': { tone: 'documented', mark: '–', words: 'lost, as documented' },
  'undocumented loss': { tone: 'bad', mark: '✗', words: 'lost, although not documented' },
  'restored despite documented loss': {
    tone: 'extra',
    mark: '(✓)',
    words: 'restored, although documented as lost',
  },
};
const NOT_CHECKED = { tone: 'none', mark: '·', words: 'not checked' };
export const LEGEND = [...Object.values(CELLS), NOT_CHECKED];

export const buildMatrixViews = ({ matrix, drills }: Pick<Run, 'matrix' | 'drills'>) =>
  matrix.map(({ of, aspects, warning, rows }) => ({
    of,
    aspects,
    warning,
    rows: rows.map((row) => {
      const baseline = drills.find(({ name }) => name === row.drill)?.baselineTiming;
      return {
        ...VERDICT_SIGNS[row.verdict],
        method: row.method,
        link: `${encodeURIComponent(row.drill)}/report.html`,
        cells: aspects.map((aspect) => buildCell(aspect, row.aspects[aspect])),
        rta: formatTime(row.rtaSeconds),
        stored: row.storedBytes > 0 ? formatSize(row.storedBytes) : NOT_MEASURED,
        timings: [
          buildTiming(row.backupSeconds, row.backupRatio, baseline?.bytes, baseline?.seconds),
          buildTiming(row.restoreSeconds, row.restoreRatio, baseline?.bytes, baseline?.unpackSeconds),
        ],
      };
    }),
    limited: rows.filter(({ limits }) => limits.length > 0),
  }));

function buildCell(aspect: string, seen: Seen | undefined) {
  if (!seen) return { ...NOT_CHECKED, words: `${aspect}: ${NOT_CHECKED.words}` };
  const { tone, mark, words } = CELLS[seen.state];
  const different = seen.mismatched > 0 ? `${formatInteger(seen.mismatched)} of ` : '';
  return { tone, mark, words: `${aspect}: ${words} (${different}${formatInteger(seen.compared)})` };
}

/** @param bytes of the data, and the time that tar and zstd took for it: undefined if the drill did not measure them */
const buildTiming = (seconds: number | null, ratio: number | null, bytes?: number, baseline?: number) => ({
  duration: formatTime(seconds),
  speeds:
    bytes === undefined || baseline === undefined
      ? null
      : {
          speed: formatSpeed(bytes, seconds),
          baseline: formatSpeed(bytes, baseline),
          ratio: ratio === null ? NOT_MEASURED : `${ratio.toFixed(1)} ×`,
        },
});

/** Returns MB/s, with 1 MB = 1,000,000 bytes. */
const formatSpeed = (bytes: number, seconds: number | null): string =>
  seconds ? (bytes / 1e6 / seconds).toFixed(1) : NOT_MEASURED;
