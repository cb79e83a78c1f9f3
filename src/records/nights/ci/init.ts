// Writes the templates of a CI system or scheduler into a project.
import { existsSync } from 'node:fs';
import { chmod, mkdir, readFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import mustache from 'mustache';
import { usage } from '../../../support/errors.ts';
import { decodeText } from '../../../support/decode-text.ts';
import { asReachedHere, isStartedByPath, PACKAGE, programFrom } from '../../../support/project.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { writeAtomically } from '../../../support/write-file.ts';
import { type Checkout, findCheckout } from './checkout.ts';
import { type CiJob, NIGHTLY } from './job-plan.ts';
import { CI, CI_KINDS, type CiKind } from './kinds.ts';
import {
  escapeForCrontab,
  escapeForUnit,
  escapeInUnitQuotes,
  escapeScript,
  NOT_IN_DIRECTORY,
  quoteForYaml,
  requirePaths,
  requireSecretNames,
} from './quoting.ts';
import { valuesFor } from './template-values.ts';

const TEMPLATES = join(import.meta.dirname, 'templates');
/** GitHub has its own use for `{{ }}`. Each value is already quoted for its file. */
const SYNTAX: mustache.RenderOptions = { tags: ['@@', '@@'], escape: String };

/** Returns the kinds that the project uses already. */
export const detectKinds = (directory: string): CiKind[] =>
  CI_KINDS.filter((kind) => CI[kind].sign && existsSync(join(findCheckout(directory).root, CI[kind].sign)));

const INSTALL = 'test -f node_modules/.package-lock.json || npm ci --allow-git=root';

/** Returns what the templates need to reach the project from the root of a checkout. */
const valuesOfCheckout = ({ project, installed }: Checkout) => ({
  project,
  installed,
  inProject: project && `${project}/`,
  inInstalled: installed && `${installed}/`,
  install: installed ? `(cd "./${installed}" && { ${INSTALL}; })` : INSTALL,
});

/**
 * Returns the files of a kind as they are written into the project in `directory`: path from there, and text.
 * @throws DrillError `usage` for a name or path that would not stay text in them
 */
export async function renderTemplates(
  kind: CiKind,
  directory: string,
  plan: CiJob,
): Promise<ReadonlyMap<string, string>> {
  const command = commandOf(kind, directory);
  // Where the Node.js of this machine is, for schedulers that do not know the PATH of a person.
  const node = dirname(process.execPath);
  const program = relative(directory, PACKAGE);
  const secretFiles = plan.needs.secrets.map(({ file }) => file);
  requirePaths(kind, CI[kind].inCheckout ? [program, ...secretFiles] : [directory, PACKAGE, node]);
  const checkout = findCheckout(directory);
  if (CI[kind].inCheckout) requirePaths(kind, [checkout.project], NOT_IN_DIRECTORY);
  if (kind === 'github') requireSecretNames(plan.needs.variables);
  const inRepository = isStartedByPath
    ? relative(checkout.root, PACKAGE)
    : join(checkout.installed, 'node_modules/swarm-drill');
  const base = CI[kind].inCheckout ? relative(directory, checkout.root) : '';
  const values = {
    ...valuesFor(kind, plan),
    ...valuesOfCheckout(checkout),
    // A clone installs its dependencies itself.
    isInstalled: !isStartedByPath,
    action: quoteForYaml(`./${join(inRepository, 'entry/github-action')}`),
    command: escapeScript(kind, command),
    directory: commandLine([directory]),
    node: commandLine([node]),
    script: escapeForCrontab(commandLine([join(directory, CI.cron.files['swarm-drill-night.sh'] ?? '')])),
    root: escapeForUnit(directory),
    unitCommand: escapeForUnit(command).replaceAll('$', '$$$$'),
    unitNode: escapeInUnitQuotes(node),
    unitPaths: [directory, ...(isStartedByPath ? [PACKAGE] : []), `-${node}`]
      .map((path) => `"${escapeInUnitQuotes(path).replaceAll(':', String.raw`\:`)}"`)
      .join(' '),
  };
  const files = Object.entries(CI[kind].files).map(async ([template, path]) => {
    const text = await readFile(join(TEMPLATES, template), 'utf8');
    const reached = isStartedByPath ? text : asReachedHere(text);
    return [join(base, path), mustache.render(reached, values, undefined, SYNTAX)] as const;
  });
  return new Map(await Promise.all(files));
}

/** npx does not pass on the signal with which systemd stops a service, and needs a home directory. */
const commandOf = (kind: CiKind, directory: string): string =>
  isStartedByPath || CI[kind].inCheckout ? programFrom(directory) : 'node_modules/.bin/swarm-drill';

const SMOKE_RULE = '{ tag: smoke, every: 26h }';

function frequenciesFor({ schedules, schedulesSmoke }: CiJob): string {
  const nightly = schedulesSmoke ? SMOKE_RULE : '{ tag: nightly, every: 26h }';
  return schedules.map((one) => `  - ${one === NIGHTLY ? nightly : '{ tag: weekly, every: 8d }'}`).join('\n');
}

const rulesFor = (
  plan: CiJob,
): string => `# What people state about the drills: docs/reference/evidence.md explains all fields.
frequency: # \`swarm-drill status\` and \`swarm-drill verify\` say when a drill has not recovered for longer
${frequenciesFor(plan)}
# A machine that is off sends no mail. A service such as healthchecks.io alerts you when a night's ping is missing.
# notify:
#   - { kind: ping, url-env: SWARM_DRILL_PING_URL }
`;

const SUMMARY = '{ kind: github-summary }';

interface ProposedRules {
  /** The name of the file, if it is new. */
  readonly written?: string;
  /** What is left for the user to do. */
  readonly steps: readonly string[];
}

/** Writes evidence.yml for these schedules if there is none. */
export async function proposeRules(directory: string, kind: CiKind, plan: CiJob): Promise<ProposedRules> {
  const name = 'evidence.yml';
  const file = join(directory, name);
  const ping =
    'add an entry with `kind: ping` under `notify:`. A monitoring service such as healthchecks.io can then alert you if the scheduled runs stop.';
  if (existsSync(file)) {
    const text = decodeText(await readFile(file), file);
    const hasRules = /^frequency:/m.test(text);
    const lacksSummary = kind === 'github' && !text.includes('github-summary');
    const steps = [
      `In evidence.yml, ${hasRules ? '' : 'set how often drills must pass (`frequency:`), and '}${ping}`,
      ...(text.includes(SMOKE_RULE) && !plan.schedulesSmoke
        ? [
            `In evidence.yml, change the tag in ${SMOKE_RULE} to nightly, because the scheduled runs no longer include the smoke drills.`,
          ]
        : []),
      ...(lacksSummary
        ? [`To see results on the job's summary page, add ${SUMMARY} to \`notify:\` in evidence.yml.`]
        : []),
    ];
    return { steps };
  }
  const rules = rulesFor(plan);
  await writeAtomically(
    file,
    kind === 'github' ? rules.replace('# notify:\n#  ', `notify:\n  - ${SUMMARY}\n  #`) : rules,
  );
  return {
    written: name,
    steps: [`In evidence.yml, review how often drills must pass (\`frequency:\`), and ${ping}`],
  };
}

/**
 * Writes the files of a kind.
 * @returns their paths, relative to `directory`
 * @throws DrillError `usage` as `renderTemplates`, or if one exists with other contents, unless `force`; nothing is written then
 */
export async function writeTemplates(
  kind: CiKind,
  directory: string,
  { force, plan }: { readonly force: boolean; readonly plan: CiJob },
): Promise<string[]> {
  const files = await renderTemplates(kind, directory, plan);
  for (const [path, text] of files) {
    const present = await readFile(join(directory, path), 'utf8').catch(() => text);
    if (present !== text && !force)
      throw usage(
        `${path}: already exists with different contents`,
        'Pass --force to replace it. Nothing was written.',
      );
  }
  for (const [path, text] of files) {
    await mkdir(dirname(join(directory, path)), { recursive: true });
    await writeAtomically(join(directory, path), text);
    if (path.endsWith('.sh')) await chmod(join(directory, path), 0o755);
  }
  return [...files.keys()];
}
