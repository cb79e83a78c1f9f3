// What may be shown of the lines of a script, and of commands: programs, their options, and the paths and names that a drill knows. Everything else may
// be a password, and is `…`.
import { isKnownName, withoutAnySecret } from './names.ts';
import { shownPath, shownUrl } from './path.ts';
import { isProgram } from './programs.ts';
import { harmless } from './sentence.ts';
import { readWord, SYNTAX, type Word } from './shell-words.ts';
import { KNOWN_WORDS } from './words.ts';

const HIDDEN = '…';

/** How many words after the program say what it does: `docker stack deploy`. */
const SUBCOMMANDS: Readonly<Record<string, number>> = {
  docker: 2,
  podman: 2,
  'docker-compose': 1,
  git: 1,
  restic: 2,
  borg: 1,
  borgmatic: 1,
  rclone: 1,
  kopia: 1,
  systemctl: 1,
  apt: 1,
  'apt-get': 1,
  apk: 1,
  npm: 1,
  rabbitmqctl: 1,
  mc: 2,
  aws: 2,
  az: 2,
  gcloud: 2,
  kubectl: 1,
  influx: 1,
  influxd: 1,
  etcdctl: 2,
  etcdutl: 2,
  consul: 2,
  vault: 1,
  'neo4j-admin': 2,
  'wal-g': 1,
  occ: 1,
  wp: 2,
  openssl: 1,
  skopeo: 1,
  zfs: 1,
  btrfs: 2,
  ip: 2,
  make: 1,
  pass: 1,
};

/** Subcommands of docker that have subcommands themselves. */
const DOCKER_GROUPS =
  /^(?:builder|compose|config|container|context|image|manifest|network|node|plugin|secret|service|stack|swarm|system|volume)$/;

/** Programs whose arguments are files, modes and variables. */
const OF_FILES =
  /^(?:\[|basename|bunzip2|bzip2|cat|cd|chgrp|chmod|chown|cmp|cp|diff|dirname|du|find|for|gunzip|gzip|head|install|ln|ls|lz4|md5sum|mkdir|mktemp|mv|pg_restore|pg_verifybackup|pigz|rm|rmdir|rsync|sha256sum|sleep|sort|stat|tail|tar|touch|truncate|unxz|unzip|unzstd|wc|xz|xzcat|zcat|zstd|zstdcat|set|exit|return|umask|shift|break|continue|wait|source|\.|bash|sh)$/;

/** What follows may be another command: `docker exec db psql`, `docker run alpine sh`. */
const RUNS_ANOTHER =
  /^(?:alpine|busybox|debian|ubuntu|docker|podman|docker-compose|kubectl|ssh|sshpass|sudo|su|xargs|timeout|nohup|nice|find|watch)$/;
/** A command follows at once. */
const BEFORE_COMMAND =
  /^(?:if|then|else|elif|while|until|do|!|\{|time|exec|sudo|env|nohup|command|eval|trap)$/;
const ENDS = /^(?:fi|done|esac|\}|\]\]?)$/;
const DECLARES = /^(?:export|local|declare|readonly|typeset|env)$/;
/** With `-c`, they get a script as one word. */
const SHELLS = /^(?:ba|da|a)?sh$|^su$/;

const VARIABLE = /^\$(?:\{[#!]?\w+(?:\[[@*\d]\])?(?:[%#/,^]{1,2}[\w*./-]*)?\}|\w+|[?#@*!$-])$/;
export const SECRET_NAME = /PASS|SECRET|TOKEN|KEY|CREDENTIAL|PWD|AUTH/i;
/** What follows is a password, or an account that may have one behind a colon. */
const SECRET_OPTION = /^-(?:[pPkK]|-?[\w-]*(?:pass|secret|token|key|credential|auth)[\w-]*)$/i;
/** Their `-p` and `-k` are about folders and modes. */
const HAS_NO_PASSWORD = /^(?:mkdir|rmdir|mktemp|cp|install|tar|gzip|gunzip)$/;
const ACCOUNT_OPTION = /^-(?:[uU]|-?user(?:name)?)$/;

/** Of these programs, several letters after one `-` are as many options; of others, what follows the first may be a value: `-psecret`. */
const HAS_GROUPS =
  /^(?:tar|rm|cp|mv|ls|mkdir|set|gzip|gunzip|zcat|zstd|docker|podman|rsync|chown|chmod|grep|sed|xargs|bash|sh|head|tail|find|read|docker-compose)$/;

/** What came before a word in its command. */
interface Before {
  program: string;
  /** How many of the next words may still say what the program does. */
  subcommands: number;
  /** The option right before it. */
  option: string;
  /** Inside of `NAMES=(one two)`. */
  isList: boolean;
}
const atStart = (isList = false): Before => ({ program: '', subcommands: 0, option: '', isList });

/** Whether the next word is what `sh -c` runs. */
const isScript = ({ program, option }: Pick<Before, 'program' | 'option'>): boolean =>
  option.endsWith('c') && SHELLS.test(program);

const isKnownIdentifier = (text: string): boolean =>
  text.split(/[-_]/).every((part) => KNOWN_WORDS.has(part.toLowerCase()));

const isHarmlessValue = (part: string): boolean =>
  isKnownName(part) ||
  VARIABLE.test(part) ||
  /^(?:[a-z]|\d{1,3}|\d{1,3}(?:\.\d{1,3}){3}|[*?.]+|r[ow]|true|false|yes|no|-|[!=]=?|\]\]?)?$/.test(part);

const OF_PATH = /^(?:\.{0,2}\/|~\/|\$\{?\w+\}?\/|\w[\w.-]*\/)/;
const OF_FILE = /[\w}*]\.(?:sql|tar|t?gz|dump|ya?ml|sh|env|zst|age|gpg|conf|archive|zip)\b/;

/** Of `shop:/var/lib/shop:ro` or `type=bind,source=/srv/shop`, each part is judged by itself. @param word without its quotes */
function shownValue(word: string, isOfFile: boolean): string {
  if (/\s/.test(word)) return HIDDEN;
  if (word.includes('://')) return shownUrl(word);
  const parts = word.split(/([:,=@])/);
  const shown = parts.map((part, index) => {
    if (/^[:,=@]$/.test(part) || isHarmlessValue(part)) return part;
    const isField = parts[index + 1] === '=' && (parts[index + 2] ?? '') !== '';
    if (isField && (/^[A-Z_][A-Z0-9_]*$/.test(part) || isKnownIdentifier(part))) return part;
    return isOfFile || OF_PATH.test(part) || OF_FILE.test(part) ? shownPath(part) : HIDDEN;
  });
  return shown.join('').replaceAll(/…(?:[:,@]…)+/g, HIDDEN);
}

function shownAssignment(text: string): string | undefined {
  const [, name = '', sign = '', value = ''] = /^(\w+)(\+?=)([^]*)$/.exec(text) ?? [];
  if (sign === '') return undefined;
  const isSecret = SECRET_NAME.test(name) && !/_(?:FILE|PATH|DIR)$/i.test(name) && !VARIABLE.test(value);
  return `${name}${sign}${isSecret && value !== '' ? HIDDEN : shownValue(value, false)}`;
}

/** The first word of a command. */
function shownProgram({ text, plain }: Word, before: Before): string {
  const assignment = shownAssignment(plain);
  if (assignment !== undefined) return assignment;
  if (ENDS.test(plain)) return text;
  const name = plain.split('/').at(-1) ?? '';
  if (!BEFORE_COMMAND.test(plain)) {
    before.program = name === '[[' ? '[' : name;
    before.subcommands = SUBCOMMANDS[name] ?? 0;
  }
  if (plain.includes('/')) return shownPath(plain);
  const isName = /^(?:\[\[?|[{!:.])$|^[a-z_][a-z_.-]{0,30}$/i.test(plain);
  return isName || isProgram(plain) || VARIABLE.test(plain) || isKnownName(plain) ? text : HIDDEN;
}

function shownOption(plain: string, before: Before): string {
  const [, name = '', value] = /^(--?[a-z][\w-]*)(?:=([^]*))?$/i.exec(plain) ?? [];
  if (name === '') return `${/^--?[a-z]/i.exec(plain)?.[0] ?? ''}${HIDDEN}`;
  if (value !== undefined)
    return `${name}=${(SECRET_OPTION.test(name) || ACCOUNT_OPTION.test(name)) && !VARIABLE.test(value) ? HIDDEN : shownValue(value, false)}`;
  const isWhole =
    name.length === 2 ||
    isKnownIdentifier(name.replace(/^--?/, '')) ||
    (name.startsWith('--')
      ? /^--[a-z]+(?:-[a-z]+)*$/.test(name)
      : HAS_GROUPS.test(before.program) && name.length < 8);
  before.option = isWhole ? name : '';
  return isWhole ? plain : `${name.slice(0, 2)}${HIDDEN}`;
}

/** A word behind the program. */
function shownArgument({ text, plain, hasCommand }: Word, before: Before): string {
  const { program, option } = before;
  before.option = '';
  if (/^--?[a-z]/i.test(plain)) return shownOption(plain, before);
  if (before.subcommands > 0 && option === '') {
    before.subcommands = program === 'docker' && !DOCKER_GROUPS.test(plain) ? 0 : before.subcommands - 1;
    if (/^[a-z]+(?:[-_][a-z]+)*$/.test(plain) && isKnownIdentifier(plain)) return text;
    before.subcommands = 0;
  }
  if (ACCOUNT_OPTION.test(option)) return VARIABLE.test(plain) || isKnownName(plain) ? text : HIDDEN;
  // `docker run -p 8080:80`
  if (SECRET_OPTION.test(option) && !HAS_NO_PASSWORD.test(program))
    return VARIABLE.test(plain) || /^\d+:\d+$/.test(plain) ? text : HIDDEN;
  if (isScript({ program, option })) return `'${hasCommand ? HIDDEN : shownScript(plain)}'`;
  if (DECLARES.test(program)) return shownAssignment(plain) ?? (/^\w+$/.test(plain) ? text : HIDDEN);
  if (program === 'read' && option === '' && /^\w+$/.test(plain)) return text;
  if (/^(?:for|case|select)$/.test(program) && /^(?:in|\w)$/.test(plain)) return text;
  // A variable may stand for `docker exec` or `docker compose`: `$run psql`, `$DC exec db psql`.
  if (VARIABLE.test(program) && option === '' && /^(?:exec|run)$/.test(plain)) return text;
  const mayRunAnother = RUNS_ANOTHER.test(program) || (VARIABLE.test(program) && option === '');
  if (mayRunAnother && isProgram(plain.replace(/:[\w.-]{1,20}$/, ''))) {
    Object.assign(before, { ...atStart(), program: plain, subcommands: SUBCOMMANDS[plain] ?? 0 });
    return text;
  }
  const shown = shownValue(plain, OF_FILES.test(program));
  return shown === plain ? text : shown;
}

/** A password may begin with `$`. A blank in its place tells that it is no variable. */
const asText = (word: Word): Word =>
  word.hasPlainDollar ? { ...word, plain: word.plain.replaceAll('$', ' ') } : word;

function shownWord(word: Word, before: Before): string {
  if (before.isList) return HIDDEN;
  if (word.command !== undefined) {
    const { start, command, end } = word.command;
    if (before.program === '' && start.replace('"', '') === '$(') before.program = '$';
    return `${start}${shownScript(command)})${shownPath(end.slice(1))}`;
  }
  // In the script of another shell, it is a variable after all.
  const own = isScript(before) ? word : asText(word);
  return before.program === '' ? shownProgram(own, before) : shownArgument(own, before);
}

/** Returns the same number of lines. @param script for a shell */
export function shownScript(script: string): string {
  const out: string[] = [];
  const outer: Before[] = [];
  let before = atStart();
  let redirect = '';
  const documents: Word[] = [];
  let at = 0;
  while (at < script.length) {
    SYNTAX.lastIndex = at;
    const syntax = SYNTAX.exec(script)?.[0];
    if (syntax === undefined && script[at] === '#') {
      const end = endOfLine(script, at);
      out.push(shownComment(script.slice(at, end)));
      at = end;
    } else if (syntax === undefined) {
      const word = readWord(script, at);
      at += word.text.length;
      const isPattern =
        before.program === '' && outer.length === 0 && /^[^\n;&()]*\)/.test(script.slice(at, at + 80));
      if (/^\d?<<-?$/.test(redirect)) documents.push(word);
      const shown =
        /<<-?$/.test(redirect) && !redirect.endsWith('<<<')
          ? word.text
          : redirect.endsWith('<<<')
            ? shownValue(VARIABLE.test(asText(word).plain) ? word.plain : ' ', false)
            : redirect !== '' || isPattern
              ? shownValue(asText(word).plain, true)
              : shownWord(word, before);
      out.push(shown, '\n'.repeat(Math.max(0, breaksIn(word.text) - breaksIn(shown))));
      redirect = '';
    } else {
      at += syntax.length;
      out.push(syntax);
      if (syntax === '(') outer.push(script[at] === ')' ? atStart() : before);
      if (/^(?:\n|&&|\|\||;;|[|&;])$/.test(syntax)) before = atStart(before.isList && syntax === '\n');
      if (syntax === '(') before = atStart(script[at - 2] === '=');
      if (syntax === ')') before = outer.pop() ?? atStart();
      redirect = /[<>]/.test(syntax) ? syntax : /\s/.test(syntax) ? redirect : '';
      if (syntax === '\n')
        for (const { plain } of documents.splice(0)) {
          const end = endOfDocument(script, at, plain);
          out.push(script.slice(at, end).replaceAll(/[^\n]+/g, HIDDEN));
          at = end;
        }
    }
  }
  // A known password that contains a slash looks like a path.
  return out.join('').split('\n').map(withoutAnySecret).join('\n');
}

const breaksIn = (text: string): number => text.split('\n').length - 1;

const shownComment = (comment: string): string =>
  comment.startsWith('#!') ? comment : `# ${harmless(comment.replace(/^#+\s*/, '')) || HIDDEN}`;

function endOfLine(text: string, from: number): number {
  const end = text.indexOf('\n', from);
  return end < 0 ? text.length : end;
}

/** Returns where its last line begins. What is in a here-document is data, whatever reads it. */
function endOfDocument(script: string, from: number, name: string): number {
  for (let at = from; at < script.length; at = endOfLine(script, at) + 1)
    if (script.slice(at, endOfLine(script, at)).replace(/^\t+/, '') === name) return at;
  return script.length;
}
