// Finds what a runbook names although the new swarm may not have it: addresses, nodes and hosts of production, files and secrets.
import { posix } from 'node:path';
import type { CheckedNeed } from '../../../drill/conditions.ts';
import { shownPath } from '../../../support/redaction/path.ts';
import { hostOf, parseAddress } from '../../../project/drill-file/address.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { readBroughtAlong } from '../../scripts/brought-along.ts';
import type { Call } from '../../../support/shell/call.ts';
import { listCalls, optionOf } from '../../../support/shell/calls.ts';
import {
  composeFilesOf,
  deploysStack,
  dockerCallOf,
  dockerCallsIn,
  valuesOf,
} from '../../scripts/docker-call.ts';
import { remotesOf } from './remote-call.ts';
import type { PlannedRunbook } from './plan.ts';

export interface Foreign {
  readonly line: number;
  /** `10.0.0.5, an address`. */
  readonly what: string;
  readonly fix: string;
}

const PLACE =
  'If you would copy it there by hand before a real restore, add `place: { <path on the manager>: <local path> }` under `runbook` in the drill file. Otherwise, make the runbook create it or restore it from the backup.';
const OTHER =
  'The lab has no access to other machines. If this line downloads the backup, the drill can simulate the backup server: see "A runbook that fetches the backup" in docs/reference/runbooks.md.';

const OLD_NODE = 'a node of the old swarm';
const LOOK_UP =
  'In the runbook, look up the node name at run time. For example, `$(hostname)` gives the node where the runbook runs.';

const IN_WORDS: readonly (readonly [RegExp, string, string])[] = [
  [/(?<![\d.])(?!0\.0\.0\.0|127\.|255\.)(?:\d{1,3}\.){3}\d{1,3}(?![\d.])/g, 'an address', OTHER],
  [
    /(?<![\w-])(?=[a-z]*\d)[a-z0-9]{25}(?![\w-])/g,
    'the id of a node or service of the old swarm',
    'The ids are different in a new swarm. Make the runbook look up the id at run time, with `docker node ls` or `docker service ls`.',
  ],
  [/(?<=\bnode\.hostname\s*==\s*)[\w.-]+/g, OLD_NODE, LOOK_UP],
  [/(?<=\bs3:\/\/)[a-z\d][\w.-]*(?![\w.$-])/g, 'a bucket', OTHER],
  [
    /(?<=\b(?:https?|sftp|rest|ssh):\/\/(?:[^\s/@]*@)?)(?![\d.]+(?![\w-]))[\w-]+(?:\.[\w-]+)+/g,
    'another host',
    OTHER,
  ],
];

/** Returns the addresses, hosts and nodes that a command names, each with its kind and what to do. */
function namedBy(call: Call): (readonly [name: string, kind: string, fix: string])[] {
  // The value of a variable counts where it is used, unless a program reads it from its environment.
  const words = [
    ...call.assignments.flatMap(({ value, isPassedOn }) => (isPassedOn ? value : [])),
    ...call.words,
  ];
  const hosts = remotesOf(call).map(({ host }) => host.replace(/^.*@/, ''));
  const docker = dockerCallOf(call);
  const nodes =
    docker && /^node (?:update|promote|demote|rm|ps|inspect)$/.test(docker.verb) ? docker.operands : [];
  return [
    ...IN_WORDS.flatMap(([pattern, kind, fix]) =>
      (words.join(' ').match(pattern) ?? []).map((name) => [name, kind, fix] as const),
    ),
    ...hosts
      .filter((host) => /^[a-z][\w.-]*$/i.test(host))
      .map((host) => [host, 'another host', OTHER] as const),
    ...nodes
      .filter((node) => /^[\w.-]+$/.test(node) && node !== 'self')
      .map((node) => [node, OLD_NODE, LOOK_UP] as const),
  ];
}

/** Returns the absolute paths that a command can't do without. */
function readBy(call: Call): string[] {
  const { program, words, inputs } = call;
  const docker = dockerCallOf(call);
  const read = [
    ...inputs,
    ...(['.', 'source', 'cat', 'cd'].includes(program) ? words.slice(1, 2) : []),
    ...(docker?.verb === 'secret create' ? docker.operands.slice(1) : []),
    ...(docker && deploysStack(docker) ? composeFilesOf(docker) : []),
    ...optionOf(call, '--env-file', '--password-file'),
  ];
  return read.filter((path) => /^\/[\w./-]+$/.test(path)).map((path) => posix.normalize(path));
}

export const OF_EACH_HOST = [
  '/etc',
  '/usr',
  '/bin',
  '/dev',
  '/proc',
  '/sys',
  '/run',
  '/var/run',
  '/var/lib/docker',
  '/tmp',
];

/** @returns one for each line and thing, in the order of the lines */
export function findForeign(
  { script }: PlannedRunbook,
  drill: Pick<BackupDrill, 'restore' | 'runbook' | 'secrets'>,
  stacks: readonly StackFacts[],
): Foreign[] {
  const known = [
    ...Object.keys(drill.restore),
    ...Object.keys(drill.runbook?.place ?? {}),
    ...OF_EACH_HOST,
  ].map((path) => path.replace(/(?<=.)\/+$/, ''));
  const served = Object.keys(drill.restore)
    .flatMap((name) => parseAddress(name) ?? [])
    .flatMap((address) => [hostOf(address), address.kind === 'bucket' && address.bucket]);
  const calls = listCalls(script);
  const namedBefore = new Set<string>();
  const found = calls.flatMap((call): Foreign[] => {
    const { line, words, outputs } = call;
    const named = namedBy(call)
      .filter(([name]) => !served.includes(name.toLowerCase()))
      .map(([name, kind, fix]) => ({
        line,
        what: `${/^[a-z0-9]{25}$/.test(name) ? `${name.slice(0, 4)}…` : name}, ${kind}`,
        fix,
      }));
    const files = readBy(call)
      .filter((path) => !known.some((one) => isWithin(path, one)))
      // A command before may have made it.
      .filter((path) => ![path, posix.dirname(path)].some((one) => namedBefore.has(one)));
    for (const path of [...words, ...outputs, ...call.inputs].flatMap(pathsIn)) namedBefore.add(path);
    return [
      ...named,
      ...files.map((path) => ({
        line,
        what: `${shownPath(path)}, which the drill does not copy to the manager node`,
        fix: PLACE,
      })),
    ];
  });
  const docker = dockerCallsIn(calls);
  const created = docker.flatMap(({ verb, operands }) =>
    verb === 'secret create' ? operands.slice(0, 1) : [],
  );
  const isCreated = (name: string): boolean => created.includes(name);
  // Those of services that a line starts, and those of the stacks.
  const wanted = docker.flatMap((one) =>
    valuesOf(one, '--secret').flatMap((value) => {
      const [, name] = /^(?:source=)?([\w.-]+)/.exec(value) ?? [];
      return name === undefined ? [] : { name, line: one.call.line };
    }),
  );
  const secrets = stacks
    .flatMap((stack) => stack.secrets)
    .filter(({ isExternal, fullName }) => isExternal && !(fullName in (drill.secrets ?? {})))
    .filter(({ fullName }) => !isCreated(fullName));
  const fix =
    'Create the secret in the runbook, or say where its value comes from under `secrets` in the drill.';
  return [
    ...found,
    ...wanted
      .filter(({ name }) => !isCreated(name) && !(name in (drill.secrets ?? {})))
      .map(({ name, line }) => ({ line, fix, what: `secret ${name}, which the runbook does not create` })),
    ...secrets.map(({ fullName, position }) => ({
      line: 0,
      fix,
      what: `secret ${fullName} (${posix.basename(position.file)}, line ${position.line}), which the runbook does not create`,
    })),
  ];
}

/** Returns the paths that a word names, and the folders above them, but for those at the root. */
const pathsIn = (word: string): string[] =>
  (word.match(/\/[\w./-]+/g) ?? []).flatMap((path) =>
    path.split('/').flatMap((_, index, parts) => (index < 2 ? [] : parts.slice(0, index + 1).join('/'))),
  );

/** For `validate`: what people place can be read, and what the new swarm may lack. @throws DrillError `usage` as `readBroughtAlong` */
export async function checkRunbook(
  runbook: PlannedRunbook,
  drill: Parameters<typeof findForeign>[1],
  options: Parameters<typeof readBroughtAlong>[1],
): Promise<CheckedNeed[]> {
  await readBroughtAlong(runbook.fields, options);
  const foreign = findForeign(runbook, drill, options.stacks);
  const { name: subject, fields } = runbook;
  if (foreign.length === 0)
    return [{ subject, state: 'ok', detail: `${fields.run} names nothing that is gone` }];
  return foreign.map(({ line, what, fix }) => ({
    subject: line === 0 ? subject : `${subject}, line ${line}`,
    state: 'unproven',
    detail: `depends on ${what}`,
    fix,
    isNotice: true,
  }));
}
