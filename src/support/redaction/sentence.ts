// What may be shown of a line that a program, a server or an engine has printed: the sentence that says what is wrong, and nothing that may be a row, a
// name or a password. Shown is what is known to be harmless; everything else is `…`.
import { constants } from 'node:os';
import { stripVTControlCharacters } from 'node:util';
import { noteInFull } from './in-full.ts';
import { isKnownName, withoutAnySecret, withoutEnvValues, withoutSecrets } from './names.ts';
import { shownPath, shownUrl } from './path.ts';
import { isProgram } from './programs.ts';
import { KNOWN_WORDS } from './words.ts';
import { redactCredentials } from './passwords.ts';
import { showsFixtures } from './fixtures.ts';
import { forTerminal, noteGaps } from './left-out.ts';

const HIDDEN = '…';
/** In characters. */
const LONGEST_LINE = 2000;

/** One alternative for each kind of text; what none of them matches is punctuation. */
const PARTS = new RegExp(
  [
    String.raw`(?<code>\bERROR \d{4} \([0-9A-Z]{5}\)|\bE\d{4,5}\b|\bSQLSTATE\b\W{0,2}[0-9A-Z]{5}\b)`,
    String.raw`(?<option>(?<=^|\s)--[a-z]+(?:-[a-z]+)*(?=$|[\s=.,:]))`,
    String.raw`(?<url>\b[a-z][a-z+]{1,12}:\/\/[^\s"'<>]+)`,
    String.raw`(?<quoted>"(?:[^"\\]|\\.)*"|${'`'}[^${'`'}]*${'`'}|«[^»]*»|“[^”]*”|‘[^’]*’|(?<![\p{L}\p{N}])'(?:[^'\\]|\\.)*'(?!\p{L}))`,
    String.raw`(?<address>[\p{L}\p{N}.+_-]+@[\p{L}\p{N}.-]+)`,
    String.raw`(?<path>[\p{L}\p{N}$.~_*-]*\/[^\s"':,;()]*)`,
    String.raw`(?<field>(?<=[\p{L}\p{N}_]=)(?![\s(])[^\s,;)]+)`,
    String.raw`(?<word>[\p{L}\p{N}_$](?:[\p{L}\p{N}_$]|[-.+'’@](?=[\p{L}\p{N}_$]))*)`,
  ].join('|'),
  'gu',
);

/** Things of a database, an engine or a shell that have a name. People name them, and no row does. */
const NAMED =
  /^(?:relation|table|column|view|index|sequence|schema|database|extension|function|procedure|routine|trigger|type|constraint|role|tablespace|language|collation|operator|parameter|publication|command|program|network|service|volume|plugin|module|package|library|option|keyspace|collection|exec|executable)$/i;
const NAME = /^["'`«“‘](?<name>[\p{L}_][\p{L}\p{N}_$.-]{0,62})["'`»”’]$/u;
/** A long option, or one character. */
const OPTION_OR_SIGN = /^(?:--[a-z][a-z-]{1,40}|\\?.)$/u;
const SECRET = /(?:pass(?:word|phrase|wd|code)?|secret|token|key|pin|credentials?)$/i;

/** Numbers beside these words are about the machine. */
const BEFORE_NUMBER =
  /^(?:line|port|code|status|signal|errno|error|version|position|offset|byte|attempt|exit|level|pid|block|page)$/i;
const AFTER_NUMBER =
  /^(?:bytes?|[kmgt]i?b|seconds?|ms|s|minutes?|hours?|days?|errors?|files?|rows?|tables?|lines?|times?|of|tasks?)$/i;
/** Of private networks and this machine. */
const PRIVATE_ADDRESS = /^(?:10|127|172\.(?:1[6-9]|2\d|3[01])|192\.168)(?:\.\d{1,3}){2,3}$/;
const BEFORE_ID = /^(?:snapshot|pack|blob|tree|index|archive|layer|commit|id|container|instance)$/i;

/** Names of products, and other words that have a capital in the middle of a sentence. */
const PRODUCTS =
  /^(?:Docker|Swarm|Postgres|PostgreSQL|MariaDB|MySQL|Redis|Valkey|MongoDB|Mongo|SQLite|RabbitMQ|Elasticsearch|OpenSearch|ClickHouse|InfluxDB|Node|Python|Java|Linux|Unix|Windows|Debian|Ubuntu|Alpine|GnuPG|OpenSSL|OpenLDAP|Error|Exception|Unicode|I|Additional|Fatal|Illegal|InnoDB)$/;

/** `django.db.utils.OperationalError`, `PDOException`. */
const EXCEPTION = /^(?:[a-z]+\d?\.)*[A-Z][A-Za-z]*(?:Error|Exception)$/;

/** `DATABASE_URL`: an application names the variable that it misses. */
const isVariableName = (word: string): boolean =>
  /^[A-Z]+(?:_[A-Z]+)+$/.test(word) && word.split('_').some((part) => KNOWN_WORDS.has(part.toLowerCase()));

/** `ConnectionRefusedError`, `pg_restore`, `can't`. */
function isKnownWord(word: string, startsSentence: boolean): boolean {
  if (
    isKnownName(word) ||
    isProgram(word) ||
    word in constants.errno ||
    isVariableName(word) ||
    PRODUCTS.test(word) ||
    EXCEPTION.test(word)
  )
    return true;
  const bare = word.replace(/['’](?:s|t|d|m|re|ve|ll)$/i, '');
  if (bare.length === 1 || /^\$(?:[A-Z_]+|\d)$/.test(bare)) return true;
  const isPlain = bare === bare.toLowerCase() || bare === bare.toUpperCase() || startsSentence;
  if (isPlain && KNOWN_WORDS.has(bare.toLowerCase())) return true;
  const parts = bare.includes('_')
    ? bare.split('_')
    : (bare.match(/[A-Z]+(?![a-z])|[A-Z][a-z]+|^[a-z]+/g) ?? []);
  const isWhole = parts.join('').length === bare.replaceAll('_', '').length;
  return (
    isWhole && parts.length > 1 && parts.every((part) => part === '' || KNOWN_WORDS.has(part.toLowerCase()))
  );
}

/** `en_US.utf8`, `C.UTF-8`, `de-DE-x-icu`; character sets and collations such as `utf8mb4_0900_ai_ci`. */
const LOCALE =
  /^(?:C|POSIX|[a-z]{2}[_-][A-Z]{2}(?:-x-icu)?)(?:\.(?:utf|UTF|ISO|iso)[\d-]{1,7})?$|^(?:(?:utf|UTF)-?(?:8|16|32)(?:mb[34])?|(?:latin|LATIN)\d|SQL_ASCII)(?:(?:_[a-z]+\d{0,4}|_\d{3,4})?(?:_(?:\d{3,4}|nopad|ai|as))*_(?:ci|cs|bin))?$/;
/** `v1.136.0`, `27.1.4.2`, `11.8.3-MariaDB`, `15.8-1.pgdg120+1`. */
const VERSION =
  /^v?\d{1,4}(?:\.\d{1,4}){1,3}(?:[-+.](?:\d{1,4}|(?:MariaDB|alpine|alpha|beta|rc|pgdg|deb|ubu|log)\d{0,4}))*$/;
const ABOUT_VERSIONS = /version|upgrad|downgrad/i;
/** Four numbers may be the address of a visitor. */
const BEFORE_ADDRESS = /^(?:client|host|address|ip|peer|remote|for|by)$/i;

/** Whether it is a locale or a version, also in quotes: it often decides, and is nobody's data. */
function isTechnical(part: string, before: string, isAboutVersions: boolean): boolean {
  const bare = part.replaceAll(/^["'`]|["'`]$/g, '');
  return LOCALE.test(bare) || (isAboutVersions && VERSION.test(bare) && !BEFORE_ADDRESS.test(before));
}

/** Without any other word, a line says nothing. */
const SAYS_NOTHING =
  /^(?:an?|and|are|as|at|be|by|can|could|did|do|does|for|from|had|has|have|in|is|it|its|not|no|of|on|or|that|the|this|to|was|were|will|with|would)$/i;

interface Around {
  /** The word before it. */
  readonly before: string;
  readonly after: string;
  readonly startsSentence: boolean;
  /** Whether only a blank is between it and another number. */
  readonly isAmongNumbers: boolean;
  /** Whether what is before it says that a password follows. */
  readonly isSecret: boolean;
}

function isHarmlessWord(
  word: string,
  { before, after, startsSentence, isSecret, isAmongNumbers }: Around,
): boolean {
  if (isSecret)
    return /^(?:yes|no|not|authentication|is|was|required|needed|missing|file|failed|incorrect|wrong)$/i.test(
      word,
    );
  if (/^\d+$/.test(word))
    return (
      // Phones and cards have several short ones.
      (word.length <= 3 && !isAmongNumbers) ||
      [BEFORE_NUMBER, PRIVATE_ADDRESS].some((pattern) => pattern.test(before)) ||
      AFTER_NUMBER.test(after)
    );
  if (/^\d{1,3}(?:\.\d{1,4}){1,2}$/.test(word) || PRIVATE_ADDRESS.test(word)) return true;
  if (/^[\w-]+\.[a-z]\w{0,4}$/i.test(word) && !shownPath(word).includes(HIDDEN)) return true;
  if (/^[0-9a-f]{8,64}$/.test(word) && BEFORE_ID.test(before)) return true;
  return isKnownWord(word, startsSentence);
}

function shownQuote(quote: string, before: string): string {
  const inner = quote.slice(1, -1);
  // Postgres looks for the library of an extension there.
  if (/^\$libdir\/[\w.-]{1,63}$/.test(inner)) return quote;
  const isName = (NAME.test(quote) && NAMED.test(before)) || (before === 'port' && /^\d{1,5}$/.test(inner));
  if (isName || OPTION_OR_SIGN.test(inner) || isKnownName(inner) || isProgram(inner) || isVariableName(inner))
    return quote;
  return inner.includes('/') && !/\s/.test(inner) ? `${quote[0]}${shownPath(inner)}${quote.at(-1)}` : HIDDEN;
}

/** Servers and applications write lines of JSON, or of `name=value`: returns the sentence that is meant for people. */
function messageIn(line: string): string {
  const [json] = /\{.*\}\s*$/.exec(line) ?? [];
  if (json !== undefined)
    try {
      const fields = JSON.parse(json) as Record<string, unknown>;
      const { msg, message = msg, error, err = error } = fields;
      const texts = [message, err].filter((text) => typeof text === 'string');
      if (texts.length > 0) return texts.join(': ');
    } catch {
      // No JSON, but a sentence with brackets.
    }
  const fields = [...line.matchAll(/\b(msg|message|err|error)="((?:[^"\\]|\\.)*)"/g)];
  return fields.length > 0 ? fields.map(([, , text = '']) => text).join(': ') : line;
}

/**
 * Returns one line without all that may be a name, a row or a password. Returns an empty text if what is left says nothing.
 * @param said what somebody else's program has printed
 */
export function harmless(said: string): string {
  if (showsFixtures()) return withoutCredentials(said);
  const line = sentenceIn(said);
  const shown = redact(line);
  if (shown !== said) noteInFull(said);
  if (shown.includes(HIDDEN)) noteGaps(line, shown);
  return shown;
}

function withoutCredentials(said: string): string {
  const clean = (text: string): string => redactCredentials(forTerminal(text)).trim().slice(0, LONGEST_LINE);
  const [line, shown] = [clean(said), clean(withoutEnvValues(said, { keepsNames: true }))];
  if (shown !== line) noteGaps(line, shown);
  return shown;
}

const sentenceIn = (said: string): string =>
  messageIn(
    withoutSecrets(stripVTControlCharacters(said))
      .replaceAll(/[^\P{Cc}\n]/gu, ' ')
      .trim(),
  ).slice(0, LONGEST_LINE);

function redact(line: string): string {
  const isAboutVersions = ABOUT_VERSIONS.test(line);
  const library = /could not access file "([\w.-]{1,63})": No such file/.exec(line)?.[1];
  let before = '';
  let told = 0;
  const text = line.replaceAll(PARTS, (part: string, ...rest: unknown[]) => {
    const kind = rest.at(-1) as Readonly<Record<string, string | undefined>>;
    const at = rest.at(-3) as number;
    const gap = line.slice(0, at);
    let shown = HIDDEN;
    if ((kind['code'] ?? kind['option']) !== undefined) shown = part;
    else if (!SECRET.test(before) && isTechnical(part, before, isAboutVersions)) shown = part;
    else if (kind['url'] !== undefined) shown = shownUrl(part);
    else if (kind['quoted'] !== undefined) shown = part === `"${library}"` ? part : shownQuote(part, before);
    else if (kind['path'] !== undefined) shown = shownPath(part);
    else if (kind['field'] !== undefined) shown = /^\d{1,3}$/.test(part) ? part : HIDDEN;
    else if (kind['word'] !== undefined) {
      const around = {
        before,
        after: /^\s*(\p{L}+)/u.exec(line.slice(at + part.length))?.[1] ?? '',
        startsSentence: /(?:^|[.:;!?()[\]{}>|-])\s*$/.test(gap),
        isAmongNumbers: /\b\d+\)? $/.test(gap) || /^\)? \d/.test(line.slice(at + part.length)),
        isSecret: SECRET.test(before) && /[:=]\s*$|\b(?:is|was)\s*$/.test(gap),
      };
      if (isHarmlessWord(part, around)) shown = part;
      if (shown !== HIDDEN && /\p{L}{2}/u.test(part) && !SAYS_NOTHING.test(part)) told++;
      // `the password is …` still speaks of the password.
      if (!/^(?:is|was)$/.test(part)) before = part;
    }
    return shown;
  });
  return told === 0 ? '' : withoutAnySecret(text).replaceAll(/…(?:[\s,;|/.:@=&+-]*…)+/g, HIDDEN);
}

/** Returns the log of an engine with the time and level of each line, and what may be shown of its message. */
export const harmlessLog = (log: string): string =>
  log
    .split('\n')
    .map((line) => {
      const [start = ''] = /^(?:time="?[\dTZ:.+-]+"? ?)?(?:level=\w+ ?)?/.exec(line) ?? [];
      const said = line.slice(start.length);
      const shown = redact(sentenceIn(said));
      if (shown !== said) noteInFull(said);
      return `${start}${shown || (line === '' ? '' : HIDDEN)}`;
    })
    .join('\n');

/** Returns all lines that say something, for people who look for details. */
export const harmlessLines = (said: string): string =>
  said
    .split('\n')
    .map(harmless)
    .filter((line, index, all) => line !== '' && line !== all[index - 1])
    .join('\n');
