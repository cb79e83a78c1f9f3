// Reads where the commands of a backup job put data: into dumps, tars, copies, repositories and remote directories.
import { posix } from 'node:path';
import { DATABASES } from '../../../databases/all.ts';
import { familyOf } from '../../../databases/recognise.ts';
import { commandLine } from '../../../support/program/shell.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { primariesOf } from '../../../pipeline/locate/search/dump-jobs.ts';
import { type Call, listCalls, optionOf } from '../../../support/shell/calls.ts';
import { dockerCallOf } from '../../../pipeline/scripts/docker-call.ts';
import { type JobCommand, operandsOf, type Transfer } from './command.ts';
import { COPIES, readCopy } from './copies.ts';
import {
  dumpLocation,
  type Location,
  repositoryLocation,
  streamLocation,
  UNKNOWN_ADDRESS,
} from './locations.ts';
import { ownCommandOf, readMounted } from '../../../project/sidecars/mounted-files.ts';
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
  const streams = new Map(calls.map((call) => [call, streamLocation()]));
  return calls.flatMap((call) => {
    for (const { name, value } of call.assignments) values[name] = value;
    if (call.program === 'mkdir') directories.push(...operandsOf(call).map((one) => view.locate(one, call)));
    const stdout = streams.get(call) as Location;
    const stdin = call.pipedFrom && streams.get(call.pipedFrom);
    const file = call.outputs.find((one) => !one.startsWith('/dev/'));
    const isPiped = calls.some(({ pipedFrom }) => pipedFrom === call);
    const target = isPiped ? undefined : file === undefined ? output : view.locate(file, call);
    return [
      ...readCall({ call, view, stack, values, directories, stdin, stdout }),
      ...(target === undefined ? [] : [{ source: stdout, target }]),
    ];
  });
}

function readCall(context: JobCommand): Transfer[] {
  const { call, view, stack, stdout } = context;
  const docker = dockerCallOf(call);
  if (docker?.verb === 'cp')
    return readCopy(context, docker.operands, (word) => view.locateCopied(word, call));
  // Only from the host: a script in a container may start that container again.
  if ((docker?.verb === 'exec' || docker?.verb === 'run') && view.isHost) {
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
      },
    );
    return readTransfers(calls, inner, stack, stdout);
  }
  if (call.program === 'restic' || call.program === 'borg') return readSnapshot(context, call.program);
  if (call.program === 'tar') return readTar(context);
  if (COPIES.test(call.program)) return readCopy(context, operandsOf(call));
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
function readFilter({ call, view, stdin, stdout }: JobCommand): Transfer[] {
  const [named] = optionOf(call, '-o', '--output');
  const toOutput = call.words.some((word) => /^-\w*c$|^--stdout$/.test(word)) && call.program !== 'gpg';
  const target = named === undefined ? undefined : view.locate(named, call);
  if (stdin !== undefined) return [{ source: stdin, target: target ?? stdout }];
  if (!Object.hasOwn(EXTENSIONS, call.program)) return [];
  return [...operandsOf(call), ...call.inputs].map((word) => {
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

function readTar({ call, view, stdout }: JobCommand): Transfer[] {
  const words = call.words
    .slice(1)
    .flatMap((word) => /^(--(?:file|directory))=(.*)/.exec(word)?.slice(1) ?? word);
  const members: { folder: string; word: string }[] = [];
  let [folder, file, creates] = [call.folder, '-', false];
  // A computed directory, such as that of `mktemp`, is absolute.
  const enter = (word: string): string =>
    word.startsWith('$')
      ? posix.resolve(call.folder, word.replace(/^\$\w+$/, '$?'))
      : posix.resolve(folder, word);
  for (let at = 0; at < words.length; at++) {
    const word = words[at] ?? '';
    const letters = /^-[a-z]+$/i.test(word) || (at === 0 && !word.startsWith('-')) ? word : '';
    creates ||= letters.includes('c') || word === '--create';
    if (letters.includes('f') || word === '--file') file = words[++at] ?? '-';
    else if (word === '-C' || word === '--directory') folder = enter(words[++at] ?? '');
    else if (word === '--exclude') at++;
    else if (letters === '' && !word.startsWith('-')) members.push({ folder, word });
  }
  const archive = file === '-' ? stdout : view.locate(file, call);
  return creates ? members.flatMap((one) => store(view, one.folder, one.word, archive)) : [];
}

function readSnapshot(context: JobCommand, tool: 'restic' | 'borg'): Transfer[] {
  const { call, view, values, stdin } = context;
  const end = call.words.includes('--') ? call.words.indexOf('--') : call.words.length;
  const words = operandsOf({ words: call.words.slice(0, end) });
  const verb = words.indexOf(tool === 'restic' ? 'backup' : 'create');
  if (verb < 0) return [];
  const [written] =
    tool === 'restic'
      ? optionOf(call, '-r', '--repo')
      : words.flatMap((word) => /^(.+?)::/.exec(word)?.[1] ?? []);
  const address = written ?? values[tool === 'restic' ? 'RESTIC_REPOSITORY' : 'BORG_REPO'] ?? UNKNOWN_ADDRESS;
  const repository = repositoryLocation(tool, view.locate(address, call));
  const [name = 'stdin'] = optionOf(call, '--stdin-filename', '--stdin-name');
  const target = repository + posix.join('/', name);
  if (stdin !== undefined) return [{ source: stdin, target }];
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
