// What a drill knows of its user's texts: names of services, volumes and files, which it may repeat, and passwords, which it must not.
import { isProgram } from './programs.ts';
import { KNOWN_WORDS } from './words.ts';
import { escapeRegExp } from '../escape-reg-exp.ts';

const names = new Set<string>();
const pathParts = new Set<string>();
const secrets = new Set<string>();
const shortSecrets = new Set<string>();

/** Shorter ones may be a part of anything. */
const SHORTEST_NAME = 2;

/** Names of services, volumes, databases, images, and paths. Never values of variables. */
export function knowNames(found: Iterable<string | undefined>): void {
  for (const name of found) {
    if (name === undefined || name.length < SHORTEST_NAME) continue;
    // An image is `name:tag@digest`.
    for (const part of [name, ...name.split(/[:@]/)]) names.add(part);
    for (const part of [...name.split('/'), ...name.split(/[/:@]/)]) pathParts.add(part);
  }
}

export const isKnownName = (text: string): boolean => names.has(text);

export const isKnownPathPart = (text: string): boolean => names.has(text) || pathParts.has(text);

/** A shorter password may be a word such as `postgres`: where it is missing in a sentence, everybody can tell which. */
const SHORTEST_SECRET = 9;

/** Passwords are hidden even if they consist of usual words. */
export function knowSecrets(values: Iterable<string | undefined>): void {
  for (const value of values)
    if (value !== undefined && value !== '' && !value.startsWith('/'))
      (value.length >= SHORTEST_SECRET ? secrets : shortSecrets).add(value);
}

export const withoutSecrets = (text: string): string =>
  [...secrets].reduce((rest, secret) => (names.has(secret) ? rest : rest.replaceAll(secret, '…')), text);

/** For a text of which unknown words are shown: also hides a short password that stands alone, unless it is a usual word or a small number. */
export const withoutAnySecret = (text: string): string =>
  [...shortSecrets]
    .filter((secret) => secret.length > SHORTEST_NAME && !names.has(secret) && !isProgram(secret))
    .filter((secret) => !KNOWN_WORDS.has(secret.toLowerCase()) && !/^\d{1,3}$/.test(secret))
    .map(escapeRegExp)
    .reduce(
      (rest, secret) => rest.replaceAll(new RegExp(`(?<![a-zA-Z\\d])${secret}(?![a-zA-Z\\d])`, 'g'), '…'),
      withoutSecrets(text),
    );

/** For a process that goes on with another project. */
export function forgetKnown(): void {
  for (const known of [names, pathParts, secrets, shortSecrets]) known.clear();
}

/** Forgets all names and passwords until the result is disposed of. */
export function setKnownAside(): Disposable {
  const before = [names, pathParts, secrets, shortSecrets].map((known) => ({ known, values: [...known] }));
  forgetKnown();
  return {
    [Symbol.dispose]() {
      forgetKnown();
      for (const { known, values } of before) for (const value of values) known.add(value);
    },
  };
}
