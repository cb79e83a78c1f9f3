// Reads where the commands of a backup job put data: into dumps, tars, copies, repositories and remote directories.
import { posix } from 'node:path';
import { DATABASES } from '../../../databases/all.ts';
import { familyOf } from '../../../databases/recognise.ts';
import { commandLine } from '../../../support/program/shell.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { primariesOf } from '../../../pipeline/locate/search/dump-jobs.ts';
import type { Call } from '../../../support/shell/call.ts';
import { listCalls, optionOf } from '../../../support/shell/calls.ts';
import { dockerCallOf } from '../../../pipeline/scripts/docker-call.ts';
import { type JobCommand, toUnknown, type Transfer } from './command.ts';
import { COPIES, readCopy } from './copies.ts';
import {
  dumpLocation,
  IN_ARCHIVE,
  type Location,
  repositoryLocation,
  streamLocation,
  UNKNOWN_ADDRESS,
} from './locations.ts';
import { readArguments } from './options.ts';
import { ownCommandOf, readMounted } from '../../../project/sidecars/mounted-files.ts';
import { readSqlite } from './sqlite.ts';
import { View } from './view.ts';

/** @param output where the standard output of the script goes @returns them in the order of the script */
export function readTransfers(
  calls: readonly Call[],
  view: View,
  stack: StackFacts,
  output?: Location,
): Transfer[] {
  const values = { ...view.environment };
  const directories: Location[] = [];
  // By their words: the calls of a crontab are copies, whose `pipedFrom` is the original.
  const streams = new Map(calls.map(({ words }) => [words, streamLocation()]));
  const byCaller = Map.groupBy(calls, ({ caller }) => caller?.words);
  const piped = new Set(calls.map(({ pipedFrom }) => pipedFrom?.words));
  // A block that ends the script with an error is not that of a good night.
  const failing = new Set<unknown>(
    calls.flatMap(({ words: [program, code], above: [, block] }) =>
      program === 'exit' && /^[1-9]/.test(code ?? '') && block?.type === 'CompoundList' ? block : [],
    ),
  );
  /** @param outer the streams of the script or function that has the call */
  const read = (call: Call, outer: Partial<Pick<JobCommand, 'stdin' | 'stdout'>>): Transfer[] => {
    for (const { name, value } of call.assignments) values[name] = value;
    if (call.program === 'mkdir')
      directories.push(...readArguments(call).operands.map((one) => view.locate(one, call)));
    const stdout = streams.get(call.words) as Location;
    const stdin = call.pipedFrom ? streams.get(call.pipedFrom.words) : outer.stdin;
    const file = call.outputs.find((one) => !one.startsWith('/dev/'));
    const target = piped.has(call.words)
      ? undefined
      : file === undefined
        ? outer.stdout
        : view.locate(file, call);
    const inner = byCaller.get(call.words)?.flatMap((one) => read(one, { stdin, stdout }));
    if (call.program === 'mv' && failing.has(call.above[1])) return [];
    return [
      ...(inner ?? readCall({ call, view, stack, values, directories, stdin, stdout })),
      ...(target === undefined ? [] : [{ source: stdout, target }]),
    ].map((one) => ({ above: call.above, ...one }));
  };
  return (byCaller.get(undefined) ?? []).flatMap((call) => read(call, output ? { stdout: output } : {}));
}

function readCall(context: JobCommand): Transfer[] {
  const { call, view, stack, stdout } = context;
  const docker = dockerCallOf(call);
  if (docker?.verb === 'cp')
    return readCopy(context, docker.operands, (word) => view.locateCopied(word, call));
  // Only one step: a script in that container may start the container again.
  if ((docker?.verb === 'exec' || docker?.verb === 'run') && !view.isStarted) {
    const inner = View.ofDocker(docker, call, view);
    const [image = '', ...command] = docker.operands;
    // The image restic/restic has its program as the entrypoint.
    const words =
      /(?:^|\/)restic(?::|$)/.test(image) && command[0] !== 'restic' ? ['restic', ...command] : command;
    const { service, workingDirectory, environment } = inner;
    const calls = listCalls(
      service && words.length === 0 ? ownCommandOf(service) : commandLine(words),
      workingDirectory,
      {
        values: environment,
        include: (path) => service && readMounted(path, service, stack),
        asRun: true,
      },
    );
    return readTransfers(calls, inner, stack, stdout);
  }
  if (call.program === 'restic' || call.program === 'borg') return readSnapshot(context, call.program);
  if (call.program === 'sqlite3') return readSqlite(context);
  if (call.program === 'tar') return readTar(context);
  if (call.program === 'zip') return readZip(context);
  if (call.program === 'rm') return readRemoval(context);
  if (COPIES.test(call.program)) {
    const { operands, unknown } = readArguments(call);
    return unknown === undefined ? readCopy(context, operands) : toUnknown(context, unknown, operands);
  }
  return readDump(context) ?? readFilter(context);
}

function readDump({ call, view, stack, values, stdout }: JobCommand): Transfer[] | undefined {
  const kind = DATABASES.find(({ programs }) => programs?.dumpers?.test(call.program))?.kind;
  if (kind === undefined) return undefined;
  const servers = primariesOf(stack).filter(({ database }) => familyOf(database) === familyOf(kind));
  const [host = values['PGHOST'] ?? view.service?.name] = optionOf(call, '-h', '--host');
  const named = ({ name, fullName }: ServiceFacts): boolean => host === name || host === fullName;
  const [server, another] = servers.length > 1 ? servers.filter(named) : servers;
  if (!server || another) return [];
  const isPostgres = call.program.startsWith('pg_');
  const [file] = optionOf(call, ...(isPostgres ? ['-f', '--file'] : ['-r', '--result-file']));
  const isRoles = isPostgres && call.words.some((word) => /^(?:-[gr]|--(?:globals|roles)-only)$/.test(word));
  const source = dumpLocation(server, isRoles ? 'roles' : 'data');
  return [{ source, target: file === undefined ? stdout : view.locate(file, call) }];
}

const EXTENSIONS: Readonly<Record<string, string>> = {
  gzip: 'gz',
  pigz: 'gz',
  zstd: 'zst',
  xz: 'xz',
  bzip2: 'bz2',
  gpg: 'gpg',
  age: 'age',
};

/** Compression and encryption. In a pipe, any program passes its input on. */
function readFilter(context: JobCommand): Transfer[] {
  const { call, view, stdin, stdout } = context;
  const [named] = optionOf(call, '-o', '--output');
  const target = named === undefined ? undefined : view.locate(named, call);
  if (stdin !== undefined) return [{ source: stdin, target: target ?? stdout }];
  if (!Object.hasOwn(EXTENSIONS, call.program)) return [];
  const given = readArguments(call);
  // These only read a file that is compressed already.
  if (given.has('d', 'l', 't', 'test', 'decrypt')) return [];
  if (given.unknown !== undefined && named === undefined)
    return toUnknown(context, given.unknown, given.operands);
  const toOutput = given.has('c', 'stdout') && call.program !== 'gpg';
  return [...given.operands, ...call.inputs].map((word) => {
    const source = view.locate(word, call);
    const isStreamed = toOutput || call.inputs.includes(word) || call.program === 'age';
    return {
      source,
      target: target ?? (isStreamed ? stdout : `${source}.${EXTENSIONS[call.program]}`),
      isMove: !isStreamed,
    };
  });
}

/** tar, restic and borg store a path as it is written, from their root. */
const store = (view: View, folder: string, word: string, archive: Location): Transfer[] =>
  view.contentsOf(posix.resolve(folder, word)).map(({ source, below }) => ({
    source,
    target: archive + posix.join('/', word, below).replace(/\/$/, ''),
  }));

function readTar(context: JobCommand): Transfer[] {
  const { call, view, stdout } = context;
  const given = readArguments(call);
  if (!given.has('c', 'create')) return [];
  const members: { folder: string; word: string }[] = [];
  let [folder, file] = [call.folder, '-'];
  // A computed directory, such as that of `mktemp`, is absolute.
  const enter = (word: string): string =>
    word.startsWith('$')
      ? posix.resolve(call.folder, word.replace(/^\$\w+$/, '$?'))
      : posix.resolve(folder, word);
  for (const { name, value = '' } of given.all)
    if (name === 'f' || name === 'file') file = value;
    else if (name === 'C' || name === 'directory') folder = enter(value);
    else if (name === undefined) members.push({ folder, word: value });
  if (given.unknown !== undefined)
    return toUnknown(
      context,
      given.unknown,
      members.map((one) => posix.resolve(one.folder, one.word)),
    );
  const archive = (file === '-' ? stdout : view.locate(file, call)) + IN_ARCHIVE;
  return members.flatMap((one) => store(view, one.folder, one.word, archive));
}

function readZip(context: JobCommand): Transfer[] {
  const { call, view, stdin } = context;
  const {
    operands: [file = '', ...members],
    unknown,
  } = readArguments(call);
  if (unknown !== undefined) return toUnknown(context, unknown, members);
  const archive = view.locate(posix.extname(file) === '' ? `${file}.zip` : file, call) + IN_ARCHIVE;
  return members.flatMap((word) =>
    word === '-' && stdin
      ? { source: stdin, target: `${archive}/-` }
      : store(view, call.folder, word, archive),
  );
}

/** What the job always deletes is no backup: a program that is not known here has uploaded it. */
function readRemoval({ call, view }: JobCommand): Transfer[] {
  if (call.above.some(({ type }) => ['If', 'Case', 'AndOr', 'For'].includes(type))) return [];
  return readArguments(call)
    .operands.filter((word) => !posix.basename(word).startsWith('$'))
    .map((word) => ({ source: view.locate(word, call), target: streamLocation(), isMove: true }));
}

function readSnapshot(context: JobCommand, tool: 'restic' | 'borg'): Transfer[] {
  const { call, view, values, stdin } = context;
  const end = call.words.includes('--') ? call.words.indexOf('--') : call.words.length;
  const { operands: words, unknown } = readArguments({ program: tool, words: call.words.slice(0, end) });
  const verb = words.indexOf(tool === 'restic' ? 'backup' : 'create');
  if (verb < 0) return [];
  if (unknown !== undefined) return toUnknown(context, unknown, words.slice(verb + 1));
  const [written] =
    tool === 'restic'
      ? optionOf(call, '-r', '--repo')
      : words.flatMap((word) => /^(.+?)::/.exec(word)?.[1] ?? []);
  const address = written ?? values[tool === 'restic' ? 'RESTIC_REPOSITORY' : 'BORG_REPO'] ?? UNKNOWN_ADDRESS;
  const repository = repositoryLocation(tool, view.locate(address, call));
  const [name = 'stdin'] = optionOf(call, '--stdin-filename', '--stdin-name');
  const target = repository + posix.join('/', name);
  const [input] = call.words.includes('--stdin') || words.includes('-') ? call.inputs : [];
  const source = input === undefined ? stdin : view.locate(input, call);
  if (source !== undefined) return [{ source, target }];
  const command = call.words.slice(end + 1);
  if (call.words.some((word) => /^--(?:stdin|content)-from-command$/.test(word)))
    return readTransfers(
      listCalls(commandLine(command), call.folder, { values }),
      view,
      context.stack,
      target,
    );
  // A temporary directory has another name each night.
  const paths = [...words.slice(verb + 1), ...command].filter((word) => !word.startsWith('$'));
  return paths.flatMap((word) => store(view, call.folder, word, repository));
}
