// Downloads of images: says how much has arrived, and ends one when nothing arrives any more.
import { formatSeconds, minutes, monotonic, type Seconds, seconds } from '../../support/clock.ts';
import { labFailure } from '../../support/errors.ts';
import { progress } from '../progress.mjs';

export interface Arrived {
  readonly bytes: number;
  /** Of everything that is to come; undefined while that is not known. */
  readonly total?: number | undefined;
  /** What arrived is being unpacked: no more may come for as long as that takes. */
  readonly isUnpacking?: boolean;
}

export interface ArrivalLimits {
  /** Without a byte for this long, the download is given up. Default 3 min. */
  readonly quiet?: Seconds;
  /** Between two lines about it. Default 10 s; the first one comes earlier. */
  readonly line?: Seconds;
}

interface Download {
  /** Ends it when it is given up. */
  readonly signal: AbortSignal;
  readonly report: (arrived: Arrived) => void;
}

const FIRST_LINE = seconds(2);
const TICK_MS = 250;

/** @param what e.g. `pulling postgres:17` @throws DrillError `stalled`, also what `work` does */
export async function watchArrivals<T>(
  what: string,
  work: (download: Download) => Promise<T>,
  { quiet = minutes(3), line = seconds(10) }: ArrivalLimits = {},
): Promise<T> {
  const stalled = new AbortController();
  const began = monotonic();
  let now: Arrived = { bytes: 0 };
  let changed = began;
  let told: { readonly at: number; readonly text?: string } = {
    at: began + Math.min(FIRST_LINE, line) - line,
  };
  const tick = (): void => {
    const silence = monotonic() - changed;
    if (silence > quiet && !now.isUnpacking) {
      const reason = `${what}: timed out, no data received for ${formatSeconds(quiet)} (${describe(now)})`;
      return stalled.abort(labFailure(reason, { code: 'stalled', hint: STALLED }));
    }
    const isSilent = silence > 3 * line && !now.isUnpacking;
    if (now.bytes === 0 && !isSilent) return;
    const text = `${describe(now)}${isSilent ? `; no data received for ${Math.floor(silence)} s` : ''}`;
    if (monotonic() - told.at < line || text === told.text) return;
    told = { at: monotonic(), text };
    progress(`${what}: ${text}`);
  };
  const timer = setInterval(tick, TICK_MS);
  try {
    const result = await work({
      signal: stalled.signal,
      report(arrived) {
        if (arrived.bytes !== now.bytes || arrived.isUnpacking !== now.isUnpacking) changed = monotonic();
        now = arrived;
      },
    });
    const took = formatSeconds(monotonic() - began);
    // Its layers may be those of another image.
    progress(`${what}: done${now.bytes === 0 ? '' : `, ${describe({ bytes: now.bytes })} in ${took}`}`);
    return result;
  } finally {
    clearInterval(timer);
  }
}

const STALLED = 'Check the connection to the registry, then run the command again.';

const megabytes = (bytes: number): string => (bytes / 1e6).toFixed(bytes < 1e7 ? 1 : 0);

const describe = ({ bytes, total, isUnpacking = false }: Arrived): string =>
  [
    total === undefined || total === bytes
      ? `${megabytes(bytes)} MB`
      : `${megabytes(bytes)} of ${megabytes(total)} MB`,
    isUnpacking ? ', unpacking' : '',
  ].join('');
