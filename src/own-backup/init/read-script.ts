// Reads a runbook as far as `init` needs it: what it expects on the manager, what it starts, and what it asks.
import { posix } from 'node:path';
import { OWN_FOLDER, withKnownValues } from './known-values.ts';
import { COMPOSES } from '../runbook/start-folder.ts';

export interface ScriptFacts {
  /** Absolute paths of the manager that it reads before a line writes them, in this order. They may begin at `OWN_FOLDER`. */
  readonly reads: readonly string[];
  /** Files of `docker stack deploy`, by the name of the stack. */
  readonly stacks: Readonly<Record<string, readonly string[]>>;
  /** For each `docker compose`, the files that it is given, or the folder that it runs in. */
  readonly projects: readonly (readonly string[])[];
  /** Whether it uses `docker compose`. */
  readonly composes: boolean;
  /** Of `docker run`, `create` and `pull`. */
  readonly images: readonly string[];
  /** For each question what the script wants people to type; undefined if it takes anything. */
  readonly typed: readonly (string | undefined)[];
}

/** Options of `docker run` and `create` without a value. */
const FLAGS =
  /^(?:-[itdP]+|--(?:rm|init|interactive|tty|detach|privileged|publish-all|read-only|no-healthcheck|quiet))$/;
const PATH = String.raw`/[\w.@+-][\w.@+/-]*`;
/** The program of sed and the words of echo have slashes, too. */
const TEXTS =
  /(?<=\b(?:sed|awk|[ef]?grep|jq|tr|echo|printf)\s+(?:-\w+\s+)*)(?:'[^']*'|"(?:[^"$]|\$(?!\())*"|s\/\S+)/g;
const WRITES = new RegExp(
  String.raw`(?:\bmkdir\s+(?:-\S+\s+)*|\brm\s+-\w*r\w*\s+|\btouch\s+|\btee\s+(?:-a\s+)?|>>?\s*|--target[\s=]|\bmktemp\b.*\s)["']?(?<path>${PATH})`,
  'g',
);

/** The last word of a copy, and the folder that tar unpacks into. The backup must not lie there before. */
const FILLS = new RegExp(
  String.raw`(?:\b(?:cp|rsync|mv)\s[^|;&]*\s(?=\S+\s*(?:$|[|;&]))|\btar\s+-?\w*x[^|;&]*\s-C\s*)["']?(?<path>${PATH})`,
  'g',
);
const WORKING_FOLDER = /("?)(?:\$\(pwd\)|`pwd`|\$PWD\b|\$\{PWD\})\1/g;
/** A word with a slash or an ending. */
const RELATIVE = /(?<=[\s<>]["']?)(?![-/])[\w.-]*[/.][\w./-]+(?![\w./-]*[:@])/g;

const SETTINGS = /\.(?:env|ya?ml|conf|ini|json|sh|toml|log|py)$/i;
const DATA =
  /backup|dump|restic|borg|archive|snapshot|\.(?:sql|ldif|rdb|db|sqlite3?|tar|tgz|gz|zst|bz2|xz|zip|age|gpg)$/i;
/** Whether the backup has it, and not the project. */
export const isBackup = (path: string): boolean => DATA.test(path) && !SETTINGS.test(path);

/** @param script as bash runs it: see `readRunbook` @param start the folder that it runs in */
export function readScript(script: string, start = OWN_FOLDER): ScriptFacts {
  // A command may be on several lines.
  const commands = withKnownValues(
    script
      .replaceAll(/\\\n\s*/g, ' ')
      .split('\n')
      .map((line) => line.replace(/(?:^|\s)#.*/, '')),
  );
  const reads: string[] = [];
  const written: string[] = [];
  const images: string[] = [];
  const stacks: Record<string, string[]> = {};
  const typed: (string | undefined)[] = [];
  const projects: string[][] = [];
  let endOfText: string | undefined;
  let folder = start;
  for (const [index, line] of commands.entries()) {
    const [, to] = /^\s*cd\s+["']?([\w./][^\s"';&]*)/.exec(line) ?? [];
    if (to !== undefined) folder = posix.resolve(folder, to);
    const command = line.replaceAll(WORKING_FOLDER, () => folder);
    if (COMPOSES.test(command))
      projects.push(filesOfCompose(command).map((file) => posix.resolve(folder, file)));
    // A text for people may name an example.
    const hasPaths = to === undefined && endOfText === undefined;
    if (endOfText === undefined) endOfText = /(?<!<)<<-?\s*["']?([a-z]\w*)/i.exec(line)?.[1];
    else if (line.trim() === endOfText) endOfText = undefined;
    const inFull = (text: string): string =>
      text.replaceAll(RELATIVE, (path) => (hasPaths && isBackup(path) ? posix.join(folder, path) : path));
    // What a line empties, it fills again.
    const own = [WRITES, FILLS]
      .flatMap((pattern) => [...inFull(command).matchAll(pattern)])
      .flatMap(({ groups }) => groups?.['path'] ?? []);
    const onManager = inFull(withoutContainers(command, images).replaceAll(TEXTS, ''));
    const named = [...onManager.matchAll(new RegExp(String.raw`(?<![\w.:/$})*@-]|[\w})]["'])${PATH}`, 'g'))];
    reads.push(
      ...named.flatMap(({ 0: path, index }) => {
        const known = [...written, ...own].some((one) => `${path}/`.startsWith(`${one.replace(/\/$/, '')}/`));
        return known ? [] : placeOf(path, onManager.slice(index + path.length));
      }),
    );
    written.push(...own);
    const deploy = /\bstack\s+(?:deploy|up)\s+(.+)/.exec(command)?.[1]?.split(/\s+/) ?? [];
    const files = deploy.flatMap((word, at) =>
      /^(?:-c|--compose-file)$/.test(word)
        ? (deploy[at + 1] ?? [])
        : (/^--compose-file=(.+)/.exec(word)?.[1] ?? []),
    );
    const [stack = ''] = deploy.filter((word) => /^[\w"'-]+$/.test(word) && !word.startsWith('-')).slice(-1);
    if (files.length > 0 && !/\$/.test(stack)) {
      const paths = files.map((file) => posix.resolve(folder, file.replaceAll(/["']/g, '')));
      stacks[stack.replaceAll(/["']/g, '')] = paths;
      reads.push(...paths.filter((path) => !path.includes('$')));
    }
    // `while read`, and what has its input from a file, ask nobody.
    const asked = /^\s*read\s+([^<|;&]*)(?:$|[;&])/.exec(command)?.[1];
    if (/^\s*select\s+\w+\s+in\s/.test(command)) typed.push('1');
    if (asked !== undefined) typed.push(expectedOf(variableOf(asked), commands.slice(index, index + 6)));
  }
  return {
    reads: [...new Set(reads)],
    projects,
    stacks,
    composes: projects.length > 0,
    images: [...new Set(images)],
    typed,
  };
}

function filesOfCompose(command: string): string[] {
  const files = [...command.matchAll(/\s(?:-f|--file)[\s=]+["']?([^\s"'$]+\.ya?ml)/g)].map(
    ([, file = '']) => file,
  );
  return files.length > 0 ? files : ['.'];
}

/** A name goes on there with a pattern or a variable. After a path, a question mark may also end a sentence. */
const IS_OPEN = /^["']?(?:[*[{$]|\?[\w.*?-])/;

/** Returns the folder if only the script knows the name, and nothing if that is the root. @param rest what follows the path */
function placeOf(path: string, rest: string): string[] {
  const known = IS_OPEN.test(rest) ? path.slice(0, path.lastIndexOf('/') + 1) : path;
  const place = posix.normalize(known).replace(/\/$/, '');
  return place === '' ? [] : [place];
}

/** Leaves of `docker run` and `docker exec` what is on the manager: other paths are those of the container. @param images gets its image */
function withoutContainers(command: string, images: string[]): string {
  const pulled = /\bdocker\s+(?:image\s+)?pull\s+(?:-\S+\s+)*([^\s;&|]+)/.exec(command)?.[1];
  if (pulled !== undefined && !pulled.includes('$')) images.push(pulled);
  const [start, kind] =
    /(?:\bdocker\s+(?:container\s+)?(run|create|exec)|(?:\bdocker[ -]compose|\$[{(]?(?:dc|\w*compose\w*))\b[^;&|]*?\s(exec|run))\s+/i.exec(
      command,
    ) ?? [];
  if (start === undefined) return command;
  const end = command.indexOf(start) + start.length;
  const [inside = ''] = /^(?:[^|;&<>"']|"[^"]*"|'[^']*'|(?<=\$\([^)]*)[|])*/.exec(command.slice(end)) ?? [];
  const words = inside.match(/(?:\$\([^)]*\)|"[^"]*"|'[^']*'|[^\s"'])+/g) ?? [];
  const mounted: string[] = [];
  let at = 0;
  for (; words[at]?.startsWith('-'); at += 1) {
    const word = words[at] ?? '';
    const value = /^--[\w-]+=/.test(word) ? word.replace(/^[^=]+=/, '') : words[at + 1];
    const [source = '', target] = (value ?? '').replaceAll(/["']/g, '').split(':');
    // What the container reads in a mounted folder is on the manager.
    if (/^(?:-v$|--volume\b)/.test(word) && /^[./]/.test(source) && target !== undefined)
      for (const path of inside.split(/[\s"'<;=]/))
        if (path.startsWith(`${target}/`) && isBackup(posix.basename(path)))
          mounted.push(source + path.slice(target.length));
    if (/^(?:-v|--volume|--mount|--env-file)/.test(word))
      mounted.push((value ?? '').replace(/^.*?\bso?u?rce?=([^,]+).*/, '$1').replace(/:.*/, ''));
    if (!FLAGS.test(word) && !word.includes('=')) at += 1;
  }
  const image = words[at]?.replaceAll(/["']/g, '');
  if ((kind === 'run' || kind === 'create') && image !== undefined && !image.includes('$'))
    images.push(image);
  return `${command.slice(0, end)} ${mounted.join(' ')} ${command.slice(end + inside.length)}`;
}

/** @param options of `read`, with the name of the variable @returns what bash fills */
function variableOf(options: string): string {
  const words = options.match(/"[^"]*"|'[^']*'|[^\s"']+/g) ?? [];
  const named = words.findLast(
    (word, at) => /^[a-z_]\w*$/i.test(word) && !/^-\w*[adinNptu]$/.test(words[at - 1] ?? ''),
  );
  return named ?? 'REPLY';
}

/** Finds `[ "$sure" = yes ]` and `[[ $REPLY =~ ^[Yy]$ ]]`. */
function expectedOf(variable: string, after: readonly string[]): string | undefined {
  const compared = new RegExp(
    String.raw`\$\{?${variable}\b[^=!\n]*(?:!=|==?~?)\s*["']?\^?[[(]?(?<answer>[\w-]+)`,
  ).exec(after.join('\n'))?.groups?.['answer'];
  // A path, or the name of a file: nobody can guess it.
  if (compared === undefined && new RegExp(String.raw`(?<!case "?)\$\{?${variable}\b`).test(after.join('\n')))
    return 'TODO-answer';
  // Of a class such as [Yy], one letter will do.
  return /^(?:Yy|yY)$/.test(compared ?? '') ? 'y' : compared;
}
