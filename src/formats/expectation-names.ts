// Recognises an expectation by the name that an earlier release stored in a ledger or a proof. Those releases spelled its values out, or
// had digests of four digits, or left out more of an address.
import { sha256 } from '../support/sha256.ts';
import { HASHED_VALUE, KEY_ID } from '../support/redaction/shown-text.ts';

const LONG_DIGEST = /…[\da-f]{16}(?:~[\da-f]{6})?/;
const ANY_DIGEST = new RegExp(String.raw`${LONG_DIGEST.source}|…[\da-f]{4}`, 'g');
/** A value as the first release repeated it. No name of today has one that starts like this. */
const SPELLED_OUT = String.raw`(?:['?]|(?<=with )"|(?<=equal to )[^\d-])[^]*`;

/** Whether two checks ask the same. If their digests have different keys, only what their names show can be compared. */
export function isShownAs(today: string, earlier: string): boolean {
  const [key] = KEY_ID.exec(today) ?? [];
  if (key === undefined) return today === earlier || isOlderNameOfPlain(today, earlier);
  if (key === KEY_ID.exec(earlier)?.[0]) return today === earlier;
  const bare = (name: string): string => name.replaceAll(HASHED_VALUE, '…');
  return bare(today) === bare(earlier) || isOlderNameOfKeyed(today, earlier);
}

/** Whether `earlier` names the same expectation as `today`, whose digests have a key. Only the visible text can be compared. */
function isOlderNameOfKeyed(today: string, earlier: string): boolean {
  if (!earlier.includes('…'))
    return new RegExp(
      `^${today
        .split(LONG_DIGEST)
        .map((text) => RegExp.escape(text))
        .join(SPELLED_OUT)}$`,
    ).test(earlier);
  const bare = (name: string, digests: RegExp): string => name.replaceAll(digests, '…');
  if (bare(today, ANY_DIGEST) === bare(earlier, ANY_DIGEST)) return true;
  // The digest of an address that is shown whole today can still be checked.
  const ofValues = new RegExp(`(?<= )(?:${ANY_DIGEST.source})`, 'g');
  return isOlderNameOfPlain(bare(today, ofValues), bare(earlier, ofValues));
}

/** Whether `earlier` names the same expectation as `today`, whose digests are plain and can therefore be checked. */
function isOlderNameOfPlain(today: string, earlier: string): boolean {
  const name = today.replaceAll(/(?<=…[\da-f]{4})[\da-f]{12}/g, '');
  if (earlier === today || earlier === name) return true;
  const [, digits = '', rest = ''] = /^[^…]*…([\da-f]{4})( (?:answers|accepts) .*)$/s.exec(earlier) ?? [];
  if (digits !== '' && name.endsWith(rest))
    return sha256(name.slice(0, name.length - rest.length)).startsWith(digits);
  return !earlier.includes('…') && isSpelledOut(today, earlier);
}

/** Whether `full` is `name` with each digest replaced by the text that it stands for. */
function isSpelledOut(name: string, full: string): boolean {
  const [, before = '', digits, after = ''] = /^([^…]*)…([\da-f]{16}|[\da-f]{4})(.*)$/s.exec(name) ?? [];
  if (digits === undefined) return name === full;
  if (!full.startsWith(before)) return false;
  const [next = ''] = after.split('…');
  const ends = Array.from({ length: full.length - before.length }, (_, index) => full.length - index);
  return ends.some(
    (end) =>
      full.startsWith(next, end) &&
      isSpelledOut(after, full.slice(end)) &&
      listOriginals(before, full.slice(before.length, end)).some((text) => sha256(text).startsWith(digits)),
  );
}

/** Returns the texts that a digest may be of: it also covers the visible start of the text, and not the quotes around a value. */
const listOriginals = (before: string, hidden: string): string[] => [
  hidden.replace(/^"(.*)"$/s, '$1'),
  ...Array.from({ length: before.length + 1 }, (_, start) => before.slice(start) + hidden),
];
