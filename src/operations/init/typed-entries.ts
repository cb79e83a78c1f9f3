// Proposes the fields of `runbook` for what people type when they follow it.
import { posix } from 'node:path';
import type { StackFacts } from '../../project/compose/facts.ts';
import type { Candidate } from '../../pipeline/locate/search/candidates.ts';
import type { Sources } from '../../pipeline/locate/search/sources.ts';
import type { Runbook } from '../../pipeline/restore/runbook/read-runbook.ts';
import { endsStopped, findNeedOfRunning, startsAll } from '../../pipeline/restore/runbook/service-states.ts';
import { findArguments } from '../../pipeline/restore/runbook/arguments.ts';
import { filesOf } from './backup-entries.ts';
import type { Choice, Choices } from './choices.ts';
import type { Entry } from './drill-text.ts';
import type { FoundRunbook } from './find-runbook.ts';

/** Where the manager gets what an argument names. */
const FOLDER = '/srv/backup';
const OF_FILE = /dump|archive|sql|file/i;
const NONE = 'none';

/** @returns `paths`: what the arguments name on the manager */
export function proposeArguments(
  runbook: Runbook,
  sources: Sources,
  choices: Choices,
): { entries: Entry[]; paths: string[] } {
  const onManager = (parts: readonly Candidate[]): Candidate[] =>
    parts.map((one) => ({ ...one, value: posix.resolve(FOLDER, posix.basename(one.value)) }));
  const others = onManager(sources.parts?.() ?? []);
  const all = findArguments(runbook);
  const chosen = all
    .filter(({ isOptional }) => !isOptional)
    .map(({ text, line }, _, { length }) =>
      choices.choose(
        {
          about: `runbook.arguments.${text}`,
          what: `the value of ${text} (line ${line})`,
          placeholder: 'TODO-argument',
        },
        {
          fitting:
            length === 1 && OF_FILE.test(runbook.lines[line - 1] ?? '') ? onManager(filesOf(sources)) : [],
          others,
          isPartial: sources.hasMoreParts?.(),
        },
      ),
    );
  const hasOptions = runbook.steps.length === 0 && /\bgetopts\b|\bcase\s+"?\$\{?1/.test(runbook.script);
  const options =
    hasOptions && chosen.length === 0
      ? choices.choose(
          {
            about: 'runbook.arguments',
            what: 'the arguments of the script',
            placeholder: 'TODO-argument',
            otherwise: [{ value: NONE, inFile: 'remove `arguments` if it needs none' }],
          },
          { fitting: [], others },
        )
      : undefined;
  const words = options ? wordsOf(options) : chosen.map(({ value }) => value);
  const todo = [options, ...chosen].map((one) => one?.todo);
  return {
    entries: options || chosen.length > 0 ? [{ name: 'arguments', value: words, todo }] : [],
    paths: words.flatMap((word) => /^(?:[\w-]+=)?(\/.*)/.exec(word)?.[1] ?? []),
  };
}

const wordsOf = ({ value }: Choice): string[] =>
  value === NONE
    ? []
    : (value.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) => word.replaceAll(/(["'])(.*?)\1/g, '$2'));

/** Proposes `starts-empty` and `starts-after`. */
export function proposeStarts(
  { whole, composeFiles }: FoundRunbook,
  { volumes, networks }: StackFacts,
  choices: Choices,
): Entry[] {
  const lacking = [...volumes, ...networks]
    .filter(
      ({ isExternal, fullName }) =>
        isExternal &&
        !whole.script.split('\n').some((line) => /\screate\s/.test(line) && line.includes(fullName)),
    )
    .map(({ fullName }) => fullName);
  const propose = (name: string, what: string, isKnown: boolean): Entry => {
    const { value, todo } = choices.choose(
      {
        about: `runbook.${name}`,
        what,
        placeholder: 'TODO-command',
        otherwise: [{ value: 'false', note: 'none', inFile: 'false for none' }],
      },
      { fitting: isKnown ? [{ value: 'true' }] : [] },
    );
    return { name, value: /^(?:true|false)$/.test(value) ? value === 'true' : value, todo };
  };
  const needsRunning = findNeedOfRunning(whole) !== undefined;
  const before = [
    ...(lacking.length > 0 ? [`creates ${lacking.join(', ')}`] : []),
    ...(needsRunning ? ['starts the services on the manager, without their data'] : []),
  ];
  const hasFiles = composeFiles.length > 0;
  return [
    ...(before.length > 0
      ? [
          propose(
            'starts-empty',
            `the command that ${before.join(', and ')}`,
            hasFiles && lacking.length === 0,
          ),
        ]
      : []),
    ...(endsStopped(whole) || !(needsRunning || startsAll(whole))
      ? [propose('starts-after', 'the command that starts the services when the runbook has ended', hasFiles)]
      : []),
  ];
}
