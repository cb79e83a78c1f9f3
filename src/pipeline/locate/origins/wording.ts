// The sentences about volumes and bind mounts that have no restore target, or that came back empty.
import { defineFindings } from '../../../model/finding.ts';
import { yamlLine } from '../../../support/yaml.ts';

/** The kinds of restore target that swarm-drill proposes. */
const CHOICES = {
  files: '`{ files: <path in the backup> }` to restore the data',
  project: '`{ project: <reason> }` to use the files in your project directory',
  empty: '`{ empty: <reason> }` to start without data',
};

export type Proposal = Readonly<Partial<Record<keyof typeof CHOICES, string>>>;

/** A place without a restore target. It has either a `proposal` or a `mend`. */
export interface MissingTarget {
  /** As the drill file would write it. */
  readonly name: string;
  readonly services: readonly string[];
  readonly isBindMount: boolean;
  readonly why?: string | undefined;
  readonly proposal?: Proposal;
  /** What to do where no entry helps. */
  readonly mend?: string;
}

export type NamedTarget = Pick<MissingTarget, 'name' | 'services' | 'why'>;

interface Empty {
  readonly subject: string;
  readonly isTypeScript: boolean;
}

const empty = (text: string, { subject, isTypeScript }: Empty) => ({
  text,
  advice: adviseOnEmpty([subject], { isTypeScript }),
});

export const found = defineFindings({
  'restore-target-missing': ({
    targets,
  }: {
    subject?: string | undefined;
    targets: readonly MissingTarget[];
  }) => {
    const [first, second] = targets;
    return {
      text: `the drill has no restore target for ${targets.map(describeTarget).join(', ')}`,
      advice: first && !second ? adviseOnTarget(first) : adviseOnTargets(targets),
    };
  },
  'restored-volume-empty': (one: Empty) => empty(`${one.subject} is empty after the restore`, one),
  'restored-files-all-empty': (one: Empty) =>
    empty(`all files in ${one.subject} are empty (0 bytes) after the restore`, one),
  'empty-volume-unconfirmed': (one: Empty) =>
    empty(
      `nothing was restored to ${one.subject}, because \`swarm-drill init\` found no data for it in the backup. You have not yet confirmed that it should be empty`,
      one,
    ),
});

/** What is known of a place without a restore target. */
export const WHY = {
  absent: 'the path does not exist on this machine',
  notInGit: 'it is not in git',
  partlyInGit: 'some of its files are not in git',
  changed: 'it has changed since the last commit',
  notInClone: 'it is not in git, so a fresh clone lacks it',
  submodule: 'the Git submodule is not checked out',
  onlyDatabase: (file: string): string => `its restore target has only ${file}, and no file beside it`,
};

/** What to do where no entry helps. */
export const MEND = {
  absent: 'Create the missing file or directory, with the contents that the service needs.',
  submodule: 'Run `git submodule update --init --recursive` before the drill.',
};

export const describeUnknownClone = (doubt: string | undefined): string =>
  `project files are taken from this machine, because git cannot list what a fresh clone contains (${doubt})`;

/** Returns e.g. `./conf (used by service web, but the path does not exist on this machine)`. */
export function describeTarget({ name, services, why }: NamedTarget): string {
  const who =
    services.length === 0
      ? []
      : [`used by ${services.length === 1 ? 'service' : 'services'} ${services.join(' and ')}`];
  const known = [...who, ...(why === undefined ? [] : [why])].join(', but ');
  return known === '' ? name : `${name} (${known})`;
}

/** Returns the proposal as a line for `restore`. */
export const lineOf = ({ name, proposal }: MissingTarget): string | undefined =>
  proposal && yamlLine({ [name]: proposal });

/** What the user has to write in place of each placeholder. */
const PLACEHOLDERS = { 'TODO-path': 'the path in the backup', 'TODO-why': 'a reason' };

const OTHERS = `Use ${CHOICES.files}. If the data needs no backup, use ${CHOICES.empty}, or ${CHOICES.project}`;

export function adviseOnTargets(targets: readonly MissingTarget[]): string {
  const mends = targets.flatMap(({ mend }) => mend ?? []);
  const lines = targets.flatMap((one) => lineOf(one) ?? []);
  const paste = `Add ${lines.map((line) => `\`${line}\``).join(', ')} under \`restore\` in the drill file. Check the suggestion, and replace any TODO. ${OTHERS}.`;
  return [...new Set([...(lines.length > 0 ? [paste] : []), ...mends])].join(' ');
}

export function adviseOnTarget(target: MissingTarget): string {
  const { mend = '', isBindMount, proposal } = target;
  if (!proposal) return mend;
  const others = Object.entries(CHOICES)
    .filter(([kind]) => !(kind in proposal) && (isBindMount || kind !== 'project'))
    .map(([, text]) => text);
  const steps = Object.entries(PLACEHOLDERS)
    .filter(([placeholder]) => Object.values(proposal).includes(placeholder))
    .map(([placeholder, value]) => `, and replace ${placeholder} with ${value}`);
  const note =
    proposal.empty === undefined ? '' : ' The text after `empty:` is your reason for starting without data.';
  return `Add \`${lineOf(target)}\` under \`restore\` in the drill file${steps.join('')}.${note} Or use the value ${others.join(', or ')}.`;
}

export function adviseOnEmpty(
  names: readonly string[],
  { isTypeScript = false }: { readonly isTypeScript?: boolean | undefined } = {},
): string {
  const lines = names.map((name) => `\`${yamlLine({ [name]: { empty: '<why>' } })}\``);
  const mounts = names.map((name) => `${JSON.stringify(name)}: { empty: "<why>" }`).join(', ');
  const declare = isTypeScript
    ? `add \`mounts: { ${mounts} }\` to the options of \`stack()\` or \`composeProject()\` in the code of the drill`
    : `set ${lines.join(' and ')} under \`restore\` in the drill file`;
  return `If production has data there, fix the backup job or the restore target. If it is empty in production too, ${declare}, and replace <why> with the reason.`;
}
