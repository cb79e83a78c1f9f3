// What may be shown of a path: folders and files are often named after customers.
import { showsFixtures } from './fixtures.ts';
import { isKnownName, isKnownPathPart, withoutAnySecret } from './names.ts';
import { KNOWN_WORDS } from './words.ts';

/** A day, a time of day, a letter, or a short number. Longer numbers may be those of customers. */
const DATE_OR_SHORT = /^(?:20\d{6}|20\d{12}|20\d\d|\d{6}|\d{1,3}|v\d{1,3}|[a-z]{1,2})$/i;
const ENDING = /(?:\.[a-z]{1,7}\d?){1,2}$/i;
/** What stands for any name, or for the value of a variable. */
const PATTERN = /^(?:[*?~.]+|\$\{?\w+\}?|%[a-zA-Z])*$/;

const isCommonWord = (text: string): boolean =>
  KNOWN_WORDS.has(text.toLowerCase()) || DATE_OR_SHORT.test(text);

const hasOnly = (text: string, isWord: (word: string) => boolean): boolean =>
  text
    .split(/[^\p{L}\p{N}]+/u)
    .filter(Boolean)
    .every((word) => isWord(word) || (word.match(/\p{L}+|\d+/gu) ?? []).every(isWord));

/** The answer is the same in every process, whatever names it knows. */
export const hasOnlyCommonWords = (text: string): boolean => hasOnly(text, isCommonWord);

/** Whether a file or folder of this name says nothing about a person: `shop-2026-12-20.sql.gz`, `*.tar`, `$DAY`. */
const isHarmlessPart = (part: string): boolean =>
  PATTERN.test(part) ||
  isKnownPathPart(part) ||
  hasOnly(part.replaceAll(/\$\{?\w+\}?|%[a-zA-Z]/g, ' '), (word) => isCommonWord(word) || isKnownName(word));

/** Returns the path with `…` in place of each part that may be a name of somebody; the ending of a file stays. */
export const shownPath = (path: string): string =>
  showsFixtures() ? withoutAnySecret(path) : redactPath(path);

const redactPath = (path: string): string =>
  path
    .split('/')
    .map((part) => {
      if (isHarmlessPart(part)) return part;
      const [ending = ''] = ENDING.exec(part) ?? [];
      return ending !== '' && ending !== part && isHarmlessPart(ending) ? `…${ending}` : '…';
    })
    .join('/')
    .replaceAll(/…(?:\/…)+/g, '…');

/** Without an account in front of the host, and without a query, which may have a token. */
export function shownUrl(url: string): string {
  const [, scheme = '', host = '', path = ''] =
    /^([a-z][a-z\d+.:]*):\/\/(?:[^/]*@)?([^/?#@]*)([^?#]*)/i.exec(url) ?? [];
  const isOwn = isKnownName(host.replace(/:\d+$/, '')) || /^(?:localhost|127\.|\[::1\])/.test(host);
  // The path of a webhook is its password, also in a drill of fixtures.
  return `${scheme}://${isOwn ? host + shownPath(path) : `…${redactPath(path)}`}`;
}
