// Says before anything starts what a runbook leaves to people, and its drill does not have.
import type { CheckedNeed } from '../../../drill/conditions.ts';
import { yamlLine } from '../../../support/yaml.ts';
import type { PlannedRunbook } from './plan.ts';
import { findPlaceholders, findRestoreSections } from './typed.ts';
import { endsStopped, findNeedOfRunning } from './service-states.ts';
import { findArguments, mayDoWithout } from './arguments.ts';
import type { Skipped } from './read-runbook.ts';

export function checkTyped(runbook: PlannedRunbook): CheckedNeed[] {
  const { name, fields, lines, skipped = [] } = runbook;
  const need = (line: number | undefined, detail: string, fix: string): CheckedNeed => ({
    subject: line === undefined ? name : `${name}, line ${line}`,
    state: 'unproven',
    detail,
    fix,
    isNotice: true,
  });
  const add = (field: Readonly<Record<string, unknown>>): string =>
    `Add \`${yamlLine(field)}\` to \`runbook\`.`;
  const [section] = fields.section === undefined ? findRestoreSections(name, lines) : [];
  const running = fields['starts-empty'] === undefined ? findNeedOfRunning(runbook) : undefined;
  const typed = Object.values(fields.values ?? {});
  return [
    ...findArguments(runbook)
      .filter(
        ({ text, isOptional }) => !isOptional && Number(text.slice(1)) > (fields.arguments?.length ?? 0),
      )
      // An empty list says that people type none.
      .filter(() => fields.arguments?.length !== 0)
      .map(({ line, text }): CheckedNeed => ({
        ...need(
          line,
          `reads the argument ${text}, but the drill file does not set it`,
          'Set `arguments` in `runbook` to the arguments of the script, or to `[]` if it takes none.',
        ),
        state: mayDoWithout(runbook, { line, text }) ? 'unproven' : 'missing',
      })),
    ...findPlaceholders(runbook)
      .filter(({ text }) => !typed.some((value) => value.includes(text)))
      .map(({ line, text, instead }) =>
        need(
          line,
          instead === undefined ? `has the placeholder ${text}` : 'waits for a person',
          add({ values: { [text]: instead ?? '<the arguments>' } }),
        ),
      ),
    ...(section === undefined
      ? []
      : [
          need(
            undefined,
            'contains other procedures besides the restore, and all of them would run',
            add({ section }),
          ),
        ]),
    ...(running === undefined
      ? []
      : [
          need(
            running,
            'needs a running service, but no earlier line starts it',
            `${add({ 'starts-empty': true })} The drill then starts the services with empty volumes before it runs the runbook. If the runbook does start them, set the field to \`false\` to hide this notice.`,
          ),
        ]),
    ...(fields['starts-after'] === undefined && endsStopped(runbook)
      ? [
          need(
            undefined,
            'leaves the services stopped',
            `${add({ 'starts-after': true })} The drill then starts the services after the runbook has ended. If the runbook does start them, set the field to \`false\` to hide this notice.`,
          ),
        ]
      : []),
    ...skipped.flatMap(({ line, because }) =>
      because === 'another section' ? [] : need(line, ...SKIPPED[because]),
    ),
  ];
}

/** What is wrong, and what helps. */
const SKIPPED: Readonly<Record<Exclude<Skipped['because'], 'another section'>, readonly [string, string]>> = {
  'no command': [
    'this block is skipped: swarm-drill recognises no command in it',
    'If the block has commands that must run, open it with ```sh. If the commands start with the prompt `# `, change it to `$ `.',
  ],
  'no language': ['this block is skipped: it has no language tag', 'To run the block, open it with ```sh.'],
  'another language': [
    'this block is skipped: it is not a shell block',
    'If the restore needs this code, add a ```sh block with a command that runs it.',
  ],
};
