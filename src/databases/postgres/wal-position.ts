// Positions in Postgres' WAL, which every artifact records: how far a restore has to get. And the names of the segments that have them.

export interface WalPosition {
  /** A promotion begins a new one. */
  readonly timeline: number;
  /** Log sequence number, as Postgres prints it: `0/3000158`. */
  readonly lsn: string;
}

/** Whether the file says where a new timeline branched off. Such files are archived together with the segments. */
export const isHistory = (name: string): boolean => /^[0-9A-F]{8}\.history$/.test(name);
export const isSegment = (name: string): boolean => /^[0-9A-F]{24}$/.test(name);

export const historyName = (timeline: number): string =>
  `${timeline.toString(16).toUpperCase().padStart(8, '0')}.history`;

/** Returns an LSN as a number. */
export const bytesOf = (lsn: string): bigint => {
  const [high = '', low = ''] = lsn.split('/');
  return (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`);
};

/** Whether `lsn` is at `wanted` or after it, on the same timeline. */
export const reachesLsn = (lsn: string, wanted: string): boolean => bytesOf(lsn) >= bytesOf(wanted);

/** Returns the position that is furthest: on the highest timeline, then by its LSN. */
export const furthestOf = (first: WalPosition, ...others: readonly WalPosition[]): WalPosition =>
  others.reduce((furthest, one) => {
    if (one.timeline !== furthest.timeline) return one.timeline > furthest.timeline ? one : furthest;
    return reachesLsn(furthest.lsn, one.lsn) ? furthest : one;
  }, first);

export const formatPosition = ({ timeline, lsn }: WalPosition): string => `${lsn} on timeline ${timeline}`;

/** @param number of the segment, counted from the beginning of the WAL */
function segmentName(timeline: number, number: number, segmentBytes: number): string {
  const perLog = 2 ** 32 / segmentBytes;
  return [timeline, Math.floor(number / perLog), number % perLog]
    .map((part) => part.toString(16).toUpperCase().padStart(8, '0'))
    .join('');
}

/** Returns the name of the segment with the byte before the position. At a boundary `pg_walfile_name` names the next one since Postgres 17. */
export const segmentBefore = ({ timeline, lsn }: WalPosition, segmentBytes: number): string =>
  segmentName(timeline, Number((bytesOf(lsn) - 1n) / BigInt(segmentBytes)), segmentBytes);

export const timelineOf = (segment: string): number => Number.parseInt(segment.slice(0, 8), 16);

/** Returns the name of the segment after `name` on the same timeline. */
export function nextSegment(name: string, segmentBytes: number): string {
  const [log, segment] = [name.slice(8, 16), name.slice(16)].map((part) => Number.parseInt(part, 16));
  const number = (log ?? 0) * (2 ** 32 / segmentBytes) + (segment ?? 0);
  return segmentName(timelineOf(name), number + 1, segmentBytes);
}

/** Returns SQL that formats a time as text in UTC. */
export const utcText = (time: string): string =>
  `to_char(${time} AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')`;

/** SQL for the server's clock. Commits carry the time of this clock. */
export const SERVER_TIME = utcText('clock_timestamp()');
/** SQL for the identifier that a server and its copies share. */
export const SERVER_ID = '(SELECT system_identifier FROM pg_control_system())';
export const SEGMENT_BYTES = `pg_size_bytes(current_setting('wal_segment_size'))`;
