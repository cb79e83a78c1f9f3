// Dates in the names of backups, as people and tools write them. What is left of a name says to which series a backup belongs.

export const HOUR = 60 * 60_000;

export interface WrittenDate {
  /** In ms, as if it were the time of Greenwich. */
  readonly at: number;
  /** How much later it may have been: most dates have the local time of some machine, and many only a day. 0 if it is exact. */
  readonly within: number;
}

export interface DatedName {
  readonly date: WrittenDate | undefined;
  /** The name with `*` in place of dates: two nodes are two series, two nights are one. */
  readonly series: string;
}

const YEAR = String.raw`(?<year>20\d\d)`;
/** Dokploy writes `-` for each `:` and `.` of an ISO time, also in front of the milliseconds. */
const ZONE = String.raw`(?:\.\d+|[-_,:]\d{3,9}(?=Z))?(?<zone>Z|\+\d\d:?\d\d|-(?:0\d|1[0-2]):?[03]0)?`;
const TIME = String.raw`(?:[T _.,-]?(?<hour>[01]\d|2[0-3])[-:_.h]?(?<minute>[0-5]\d)(?:[-:_.]?(?<second>[0-5]\d))?m?${ZONE})?`;
/** The first that matches counts: GitLab writes seconds since 1970, then the date. */
const FORMS = [
  String.raw`(?<epoch>1\d{9})(?:\d{3})?`,
  String.raw`${YEAR}(?<gap>[-_. ]?)(?<month>0[1-9]|1[0-2])\k<gap>(?<day>0[1-9]|[12]\d|3[01])${TIME}`,
  String.raw`(?<one>\d\d?)(?<gap>[-_. ])(?<other>\d\d?)\k<gap>${YEAR}${TIME}`,
].map((form) => new RegExp(String.raw`(?<!\d)${form}(?!\d)`, 'g'));

const MONTHS = 'jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec';
const NAMED_MONTH = new RegExp(
  String.raw`(?<![a-z\d])(?:(\d\d?)[-_. ]?(${MONTHS})[a-z]*|(${MONTHS})[a-z]*[-_. ](\d\d?),?)[-_. ]?(20\d\d)(?!\d)`,
  'gi',
);
/** `20-Dec-2026` and `Dec 20, 2026` in digits. */
const inDigits = (name: string): string =>
  name.replaceAll(NAMED_MONTH, (_, day = '', month, otherMonth, otherDay = '', year) => {
    const index = MONTHS.split('|').indexOf(String(month ?? otherMonth).toLowerCase()) + 1;
    return [year, String(index).padStart(2, '0'), String(day || otherDay).padStart(2, '0')].join('-');
  });

/**
 * Reads names of one folder together: whether 05.12. is in May or December, the names beside it decide.
 * @param files with the times of their last change: if these are copies, no time can tell the hour that a name leaves open
 */
export function readNames(
  files: readonly { readonly name: string; readonly changedAt?: Date | number }[],
): DatedName[] {
  const found = files.map(({ name }) => {
    const digits = inDigits(name);
    const form = FORMS.find((one) => digits.search(one) >= 0);
    const series = FORMS.reduce((rest, one) => rest.replaceAll(one, '*'), digits).replaceAll(CHANGING, '*');
    const parts: Parts | undefined = form && [...digits.matchAll(form)].at(-1)?.groups;
    return { series, parts };
  });
  const unclear = found.flatMap(({ parts }) => (parts?.['one'] === undefined ? [] : [parts]));
  const spread = (isMonthFirst: boolean): number => {
    const times = unclear.map((parts) => timeOf(parts, isMonthFirst));
    return Math.max(...times) - Math.min(...times);
  };
  const isMonthFirst =
    unclear.some((parts) => Number(parts['other']) > 12) ||
    (unclear.every((parts) => Number(parts['one']) <= 12 && parts['gap'] !== '.') &&
      spread(true) < spread(false));
  const dated = found.flatMap(({ parts }, index) =>
    parts ? [{ at: timeOf(parts, isMonthFirst), time: Number(files[index]?.changedAt) }] : [],
  );
  const [last, other] = dated.sort((a, b) => b.at - a.at);
  const areCopies = last && other && Math.abs(last.time - other.time) < (last.at - other.at) / 2;
  return found.map(({ series, parts }) => {
    if (!parts) return { series, date: undefined };
    const isExact = areCopies || parts['epoch'] !== undefined || parts['zone'] !== undefined;
    const within = isExact ? 0 : (parts['hour'] === undefined ? 36 : 12) * HOUR;
    return { series, date: { at: timeOf(parts, isMonthFirst), within } };
  });
}

/** `v1.136.0`, `pg14.17`, `17.6.1-ce.0`. Four numbers are the address of a machine. */
const VERSION = String.raw`(?<![\d.]|[a-z]{4})[a-z]{0,3}\d+(?:\.\d+){1,2}(?:[-+](?:alpha|beta|rc|build|[ce]e)\.?\d+)?(?![\d]|\.\d)`;
/** Next to the date, a version changes with each release, and a weekday with the date. */
const CHANGING = new RegExp(
  String.raw`(?:${VERSION}[-_ ]+)*\*(?:[-_. ]*(?:\*|${VERSION}|\.\d+(?=_)|[a-z]{3,6}day))*`,
  'gi',
);

type Parts = Readonly<Record<string, string | undefined>>;

function timeOf(parts: Parts, isMonthFirst: boolean): number {
  const { epoch, year, hour = 0, minute = 0, second = 0, zone = 'Z' } = parts;
  if (epoch !== undefined) return Number(epoch) * 1000;
  const [month, day] = isMonthFirst ? [parts['one'], parts['other']] : [parts['other'], parts['one']];
  const [, sign = '+', hours = 0, minutes = 0] = /^([+-])(\d\d):?(\d\d)/.exec(zone) ?? [];
  const ahead = Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes));
  const date = [year, Number(parts['month'] ?? month) - 1, parts['day'] ?? day, hour, minute, second].map(
    Number,
  );
  return Date.UTC(...(date as [number, number])) - ahead * 60_000;
}
