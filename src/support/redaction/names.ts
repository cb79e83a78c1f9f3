// What a drill knows of its user's texts: names of services, volumes and files, which it may repeat, and passwords, which it must not.
import { isSecret } from './passwords.ts';
import { isProgram } from './programs.ts';
import { KNOWN_WORDS } from './words.ts';

const names = new Set<string>();
const pathParts = new Set<string>();
const secrets = new Set<string>();
const shortSecrets = new Set<string>();
const envValues = new Set<string>();
const ALL_KNOWN = [names, pathParts, secrets, shortSecrets, envValues];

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

/** A shorter password may be a part of another word. */
const SHORTEST_SECRET = 9;

/** Passwords are hidden even if they consist of usual words. */
export function knowSecrets(values: Iterable<string | undefined>): void {
  for (const value of values)
    if (value !== undefined && value !== '' && !value.startsWith('/'))
      (value.length >= SHORTEST_SECRET ? secrets : shortSecrets).add(value);
}

export const withoutSecrets = (text: string): string =>
  [...secrets].reduce((rest, secret) => (names.has(secret) ? rest : rest.replaceAll(secret, '…')), text);

/** Also hides a short password that stands alone. One that equals a name, a program or a small number stays: each gap would give it away. */
export const withoutAnySecret = (text: string): string =>
  [...shortSecrets]
    .filter((secret) => secret.length > SHORTEST_NAME && !names.has(secret) && !isProgram(secret))
    .filter((secret) => !/^\d{1,3}$/.test(secret))
    .reduce((rest, secret) => rest.replaceAll(standingAlone(secret), '…'), withoutSecrets(text));

function standingAlone(secret: string): RegExp {
  const word = RegExp.escape(secret);
  if (!KNOWN_WORDS.has(secret.toLowerCase()))
    return new RegExp(String.raw`(?<![a-zA-Z\d])${word}(?![a-zA-Z\d])`, 'g');
  // A gap in `shop_default`, or in `password authentication failed`, would tell the password.
  const asLabel = isSecret(secret) ? String.raw`| ?[\w:]` : '';
  return new RegExp(String.raw`(?<![\w/.-])${word}(?![\w/=-]|\.\w${asLabel})`, 'g');
}

/** A shorter value is a port, a switch or a common word. */
const SHORTEST_ENV_VALUE = 8;

/** Values of a private env file. Any of them may be a credential, whatever its variable is called: the address of a webhook is one. */
export function knowEnvValues(values: Iterable<string>): void {
  for (const value of values)
    for (const line of value.split(/[\r\n]+/).map((one) => one.trim()))
      if (line.length >= SHORTEST_ENV_VALUE) envValues.add(line);
}

/** @param options.keepsNames whether a value stays that is also a name in the compose files */
export const withoutEnvValues = (text: string, { keepsNames = false } = {}): string =>
  [...envValues]
    .filter((value) => !(keepsNames && names.has(value)))
    // One value may contain another.
    .sort((a, b) => b.length - a.length)
    .reduce((rest, value) => rest.replaceAll(value, '…'), text);

/** For a process that goes on with another project. */
export function forgetKnown(): void {
  for (const known of ALL_KNOWN) known.clear();
}

/** Forgets all names and passwords until the result is disposed of. */
export function setKnownAside(): Disposable {
  const before = ALL_KNOWN.map((known) => ({ known, values: [...known] }));
  forgetKnown();
  return {
    [Symbol.dispose]() {
      forgetKnown();
      for (const { known, values } of before) for (const value of values) known.add(value);
    },
  };
}
