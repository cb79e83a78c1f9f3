// Reads a runbook as far as `init` needs it: what it expects on the manager, what it starts, and what it asks.
import { posix } from 'node:path';
import { isCalledZip, isTar, plainNameOf } from '../../support/file-extensions.ts';
import { isWithin } from '../../project/mounts/project.ts';
import type { Call } from '../../support/shell/call.ts';
import { listCalls, optionOf, OWN_FOLDER } from '../../support/shell/calls.ts';
import {
  composeFilesOf,
  deploysStack,
  type DockerCall,
  dockerCallOf,
  dockerCallsIn,
  valuesOf,
} from '../../pipeline/scripts/docker-call.ts';
import { findPrompts } from './prompts.ts';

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

const SETTINGS = /\.(?:env|ya?ml|conf|ini|json|sh|toml|log|py)$/i;
const DATA = /backup|dump|restic|borg|archive|snapshot|\.(?:sql|ldif|rdb|db|sqlite3?)$/i;
/** Whether the backup has it, and not the project. */
export const isBackup = (path: string): boolean =>
  (DATA.test(path) || isTar(path) || isCalledZip(path) || plainNameOf(path) !== path) && !SETTINGS.test(path);

const isKnown = (word: string): boolean => !word.includes('$');

/** @param script as bash runs it: see `readRunbook` @param start the folder that it runs in */
export function readScript(script: string, start = OWN_FOLDER): ScriptFacts {
  const calls = listCalls(script, start);
  const docker = dockerCallsIn(calls);
  const filesOf = (one: (typeof docker)[number]): string[] =>
    composeFilesOf(one).map((file) => posix.resolve(one.call.folder, file));
  const projects = docker
    .filter(({ isCompose }) => isCompose)
    .map((one) => {
      const files = filesOf(one).filter((file) => isKnown(file) && /\.ya?ml$/.test(file));
      return files.length > 0 ? files : [one.call.folder];
    });
  const stacks = docker.filter(deploysStack).flatMap((one) => {
    const [name = '$'] = one.operands;
    return isKnown(name) && filesOf(one).length > 0 ? [[name, filesOf(one)] as const] : [];
  });
  const images = docker.flatMap(({ isCompose, verb, operands: [image] }) =>
    !isCompose && ['run', 'create', 'pull'].includes(verb) && image !== undefined && isKnown(image)
      ? image
      : [],
  );
  return {
    reads: findReads(calls),
    projects,
    stacks: Object.fromEntries(stacks),
    composes: projects.length > 0,
    images: [...new Set(images)],
    typed: findPrompts(script),
  };
}

function findReads(calls: readonly Call[]): string[] {
  const reads = new Set<string>();
  const written: string[] = [];
  for (const call of calls) {
    const docker = dockerCallOf(call);
    // A relative path counts only if it looks like a backup.
    const inFull = (word: string): string =>
      call.program !== 'cd' && /^(?![-/])[\w.-]*[/.][^\s:@]*$/.test(word) && isBackup(word)
        ? posix.join(call.folder, word)
        : word;
    written.push(
      ...[...writtenBy(call), ...call.outputs].flatMap((word) =>
        pathsIn(inFull(word)).map(({ path }) => path),
      ),
    );
    const passed = call.assignments.flatMap(({ value, isPassedOn }) => (isPassedOn ? value : []));
    const words = [...passed, ...(docker ? onManager(docker, call) : withoutTexts(call)), ...call.inputs];
    for (const { path, place } of words.map(inFull).flatMap(pathsIn))
      if (place !== '' && !written.some((one) => isWithin(path, one.replace(/(?<=.)\/$/, ''))))
        reads.add(place);
  }
  return [...reads];
}

const PATH = /(?<![\w.:/$})*@?-])\/[\w.@+-][\w.@+/-]*/g;
/** A name goes on there with a pattern or a variable. After a path, a question mark may also end a sentence. */
const IS_OPEN = /^(?:[*[{$]|\?[\w.*?-])/;

/** Returns the absolute paths in a word. `place` is the directory if only the script knows the name, and empty if that is the root. */
const pathsIn = (word: string): { readonly path: string; readonly place: string }[] =>
  [...word.matchAll(PATH)].map(({ 0: path, index }) => {
    const known = IS_OPEN.test(word.slice(index + path.length))
      ? path.slice(0, path.lastIndexOf('/') + 1)
      : path;
    return { path, place: posix.normalize(known).replace(/\/$/, '') };
  });

const operandsOf = ({ words }: Call): string[] => words.slice(1).filter((word) => !word.startsWith('-'));

/** Returns what the command creates, empties or fills. The backup must not lie there before. */
function writtenBy(call: Call): string[] {
  const { program, words } = call;
  if (['mkdir', 'touch', 'tee', 'mktemp'].includes(program)) return operandsOf(call);
  if (program === 'rm') return words.some((word) => /^-\w*r/i.test(word)) ? operandsOf(call) : [];
  if (['cp', 'rsync', 'mv'].includes(program)) return operandsOf(call).slice(1).slice(-1);
  if (program === 'tar')
    return words.some((word) => /^-?[a-z]*x[a-z]*$|^--extract$/i.test(word))
      ? optionOf(call, '-C', '--directory')
      : [];
  return optionOf(call, '--target');
}

/** The words of echo and the program of sed have slashes, too. `listCalls` has the commands of `sh -c` as calls of their own. */
function withoutTexts({ program, words }: Call): readonly string[] {
  if (/^(?:echo|printf|tr|eval|trap)$/.test(program)) return [];
  if (/^(?:ba|da)?sh$/.test(program) && words.some((word) => /^-[a-z]*c$/.test(word))) return [];
  const text = /^(?:sed|awk|[ef]?grep|jq)$/.test(program)
    ? words.findIndex((word, at) => at > 0 && !word.startsWith('-'))
    : -1;
  return words.filter((_, index) => index !== text);
}

/** Of `docker run` and `exec`, only mounts and env files are on the manager: other paths are those of the container. */
function onManager(docker: DockerCall, { words, folder }: Call): readonly string[] {
  if (deploysStack(docker))
    return composeFilesOf(docker)
      .filter(isKnown)
      .map((file) => posix.resolve(folder, file));
  if (!['run', 'create', 'exec'].includes(docker.verb)) return words;
  const inside = docker.operands.flatMap((word) => word.split(/[\s"'<;=]/));
  const mounts = valuesOf(docker, '-v', '--volume').flatMap((mount) => {
    const [source = '', target] = mount.split(':');
    // What the container reads in a mounted directory is on the manager.
    const read = inside.filter(
      (path) => /^[./]/.test(source) && path.startsWith(`${target}/`) && isBackup(posix.basename(path)),
    );
    return [...read.map((path) => source + path.slice(target?.length)), source];
  });
  const sources = valuesOf(docker, '--mount').flatMap(
    (mount) => /\bso?u?rce?=([^,]+)/.exec(mount)?.[1] ?? [],
  );
  return [
    ...composeFilesOf(docker),
    ...valuesOf(docker, '--env-file', '--project-directory'),
    ...mounts,
    ...sources,
  ];
}
