// Options that several commands share, and parsers that say what they expected and what they got.
import { InvalidArgumentError, Option } from 'commander';
import { SIZES } from '../../drill/plan.ts';
import { TAGS } from '../../drill/tags.ts';
import { EXPECTED_VERSION, isEngineVersion, ENGINE_VERSIONS } from '../../support/engine-version.ts';
import { minutes, type Seconds, seconds } from '../../support/clock.ts';
import type { Shard } from '../../runner/select/shard.ts';
import { REDACT } from '../../terminal/audience.ts';
import { VERBOSE } from '../../terminal/line-view.ts';
import { OFFLINE } from '../../lab/named/offline.ts';
import { parseDuration } from '../../support/duration.ts';

/** @param parse returns undefined for a text that it does not expect @returns a parser that throws InvalidArgumentError then */
const parser =
  <T>(expected: string, parse: (text: string) => T | undefined) =>
  (text: string): T => {
    const value = parse(text);
    if (value === undefined) throw new InvalidArgumentError(`Expected ${expected}, got "${text}".`);
    return value;
  };

/** Returns a parser for an option that can be given several times, which adds a value to those before. */
export const repeated =
  <T>(parse: (text: string) => T) =>
  (text: string, before: readonly T[] = []): T[] => [...before, parse(text)];

const oneOf = <T extends string>(known: readonly T[]) =>
  parser(known.join(', '), (text) => known.find((one) => one === text));

/** Not a number for an empty text, which `Number` takes for 0. */
const toNumber = (text: string): number => (text.trim() === '' ? Number.NaN : Number(text));

export const parseSeconds = parser('a time like 4h, or a number of seconds above 0', (text) => {
  const value = parseDuration(text) ?? toNumber(text);
  return Number.isFinite(value) && value > 0 ? seconds(value) : undefined;
});

/** Longer ones don't fit into a timer of Node.js. */
const MOST_MINUTES = 10_000;

export const parseMinutes = parser(
  `a number of minutes above 0 and at most ${MOST_MINUTES}`,
  (text): Seconds | undefined => {
    const value = toNumber(text);
    return value > 0 && value <= MOST_MINUTES ? minutes(value) : undefined;
  },
);

/** The same, or 0. */
export const parseWait = (text: string): Seconds => (text === '0' ? seconds(0) : parseMinutes(text));

export const parseSize = oneOf(SIZES);

export const parseWholeNumber = parser('a whole number above 0', (text) =>
  /^[1-9]\d*$/.test(text) ? Number(text) : undefined,
);

export const collectTag = repeated(oneOf(TAGS));

export const parseShard = parser('a shard like 2/3, counted from 1', (text): Shard | undefined => {
  const [, index = 0, of = 0] = (/^(\d+)\/(\d+)$/.exec(text) ?? []).map(Number);
  return index < 1 || index > of ? undefined : { index, of };
});

export const parseDate = parser('a date like 2027-01-31', (text) => {
  const time = /^\d{4}-\d\d-\d\d$/.test(text) ? Date.parse(`${text}T00:00:00Z`) : Number.NaN;
  // Some dates that do not exist are taken for the next month.
  return !Number.isNaN(time) && new Date(time).toISOString().startsWith(text) ? text : undefined;
});

/** Returns the time in UTC. */
export const parseTime = parser('a time like 2026-11-26T00:00:00Z', (text) => {
  const time = Date.parse(text);
  return Number.isNaN(time) ? undefined : new Date(time).toISOString();
});

export const parseDescriptor = parser('the number of a file descriptor to read from', (text) =>
  /^\d+$/.test(text) && text !== '1' && text !== '2' ? Number(text) : undefined,
);

export const engineOption = (): Option =>
  new Option(
    '--engine <host>',
    'Docker engine to use: unix:///var/run/docker.sock, tcp://host:2375, ssh://user@host, a docker context, or embedded (default: a detected engine that is not in use, or else embedded)',
  );

/** The same, and it can be given several times, to spread drills over these engines. */
export const enginesOption = (): Option => engineOption().argParser(repeated(String));

export const engineVersionOption = (): Option =>
  new Option(
    '--engine-version <version>',
    `engine version of the nodes, for drills that do not set one; tested: ${ENGINE_VERSIONS.join(', ')} (default: the lab's version)`,
  ).argParser(parser(EXPECTED_VERSION, (text) => (isEngineVersion(text) ? text : undefined)));

export const jsonOption = (what: string): Option => new Option('--json', `print ${what} as JSON`);

export const signingKeyOption = (): Option =>
  new Option(
    '--signing-key <file>',
    'private key that signs the evidence (default: the path in SWARM_DRILL_SIGNING_KEY_FILE, or the key in SWARM_DRILL_SIGNING_KEY)',
  );

export const signingKeyFdOption = (): Option =>
  new Option('--signing-key-fd <number>', 'read the signing key from this file descriptor').argParser(
    parseDescriptor,
  );

export const metricsOption = (): Option =>
  new Option(
    '--metrics <file>',
    'also write metrics: Prometheus text to a file named *.prom, OpenMetrics to *.om (repeatable)',
  ).argParser(
    repeated(parser('a file named *.prom or *.om', (text) => (/\.(prom|om)$/.test(text) ? text : undefined))),
  );

export const evidenceOption = (): Option =>
  new Option(
    '--evidence <file>',
    'evidence settings file: system, owner, controls (default: evidence.yml, if it exists)',
  );

/** For commands that read the nights of a CI system on another machine. */
export const ledgerBranchOption = (): Option =>
  new Option('--ledger-branch <branch>', 'branch on origin that holds the ledger, e.g. swarm-drill-ledger');

export const notifyOption = (): Option =>
  new Option('--notify <file>', 'file with the notification targets (default: `notify` in evidence.yml)');

/** An option that sets a variable: the processes of drills inherit it. */
const switchFor = (variable: string, flag: string, description: string): Option =>
  new Option(flag, `${description} (also: ${variable}=1)`).argParser(() => {
    process.env[variable] = '1';
    return true;
  });

export const offlineOption = (): Option =>
  switchFor(OFFLINE, '--offline', 'do not contact a registry for images');

export const redactOption = (): Option =>
  switchFor(REDACT, '--redact', 'redact the output of other programs on a terminal too, as in reports');

export const verboseOption = (): Option =>
  switchFor(VERBOSE, '--verbose', 'print every step and wait, instead of a line for each phase');
