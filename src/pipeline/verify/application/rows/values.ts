// What a value of a row may be: the name of a file, a time, or the mark of a deleted row.
import { crc32 } from 'node:zlib';

/** A value that could name a file. */
export interface Reference {
  /** Values of one shape mean the same, also in a column that has all kinds of settings. Nothing of a value is in it but its ending. */
  readonly shape: string;
  /** Relative, with slashes. */
  readonly path: string;
}

/** The shape of all values that have neither a file extension nor the length of a hash. */
export const PLAIN = 'plain';

const EXTENSION = /[^/.]\.(\d?[a-z][a-z\d]{0,4})$/i;
const LONG_ID = /^[\w-]{20,128}$/;
/** Markup, JSON and serialised settings. */
const MARKUP = /[<>"{}\n\t]/;
const ADDRESS = /^https?:\/\/([^/]+)\/([^?#]*)/i;

/** Any value may name a file: its shape only decides with which others it is matched. Returns undefined if the name is empty. */
export function readReference(value: string): Reference | undefined {
  const [, host, inAddress = ''] = ADDRESS.exec(value) ?? [];
  const path = (host === undefined ? value.replaceAll('\\', '/') : decoded(inAddress)).replace(/^\.?\/+/, '');
  const name = path.slice(path.lastIndexOf('/') + 1);
  if (name === '') return undefined;
  const extension = EXTENSION.exec(name)?.[1];
  if (MARKUP.test(value) || (extension === undefined && !LONG_ID.test(name))) return { shape: PLAIN, path };
  if (host !== undefined) return { shape: `address-${crc32(host).toString(16)}`, path };
  if (extension === undefined) return { shape: `id-${name.length}`, path };
  return { shape: name === path ? `name-${extension.toLowerCase()}` : 'path', path };
}

function decoded(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}

const [EARLIEST, LATEST] = [Date.UTC(2000, 0), Date.UTC(2100, 0)];

/** Reads ISO 8601, `20261226120000`, and seconds or milliseconds since 1970; UTC unless it says. @returns ms since 1970 */
export function readTime(value: string): number | undefined {
  const time = parseTime(value);
  return time >= EARLIEST && time < LATEST ? time : undefined;
}

function parseTime(value: string): number {
  if (/^\d{9,13}(?:\.\d+)?$/.test(value)) return Number(value) < 1e11 ? Number(value) * 1000 : Number(value);
  const [, year, month, day, hour = '0', minute = '0', second = '0', zone = '0', minutes = '0'] =
    /^(\d{4})-?(\d\d)-?(\d\d)(?:[ T]?(\d\d):?(\d\d):?(\d\d)(?:\.\d+)? ?(?:Z|([+-]\d\d)(?::?(\d\d))?)?)?$/.exec(
      value,
    ) ?? [];
  const ahead = Number(zone) * 60 + Math.sign(Number(zone)) * Number(minutes);
  const [hours, seconds] = [Number(hour), Number(second)];
  return Date.UTC(Number(year), Number(month) - 1, Number(day), hours, Number(minute) - ahead, seconds);
}

/** Of a column such as `deleted_at` or `is_deleted`. */
export const isSet = (value: string): boolean => !/^(?:|0|f|false|no?|000[01]-.*)$/i.test(value);
