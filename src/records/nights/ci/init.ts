// Writes the templates of a CI system or scheduler into a project.
import { existsSync } from 'node:fs';
import { chmod, mkdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { usage } from '../../../support/errors.ts';
import { decodeText } from '../../../support/read-text.ts';
import { asReachedHere, isStartedByPath, PACKAGE, programFrom } from '../../../support/project.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { writeAtomically } from '../../../support/write-file.ts';
import { type JobNeeds, secretsOf } from './job-needs.ts';
import { CI, CI_KINDS, type CiKind } from './kinds.ts';

const TEMPLATES = join(import.meta.dirname, 'templates');

/** Returns the kinds that the project uses already. */
export const detectKinds = (directory: string): CiKind[] =>
  CI_KINDS.filter((kind) => CI[kind].sign && existsSync(join(directory, CI[kind].sign)));

/**
 * Returns the files of a kind as they are written into the project in `directory`: path and text.
 * @param needs of the drills. Default: none
 */
export async function renderTemplates(
  kind: CiKind,
  directory: string,
  needs?: JobNeeds,
): Promise<ReadonlyMap<string, string>> {
  const command = commandOf(kind, directory);
  // Where the Node.js of this machine is, for schedulers that do not know the PATH of a person.
  const node = dirname(process.execPath);
  const places: Readonly<Record<string, string>> = {
    COMMAND: command,
    DIRECTORY: commandLine([directory]),
    NODE: commandLine([node]),
    // cron takes a percent sign for the end of the line.
    SCRIPT: commandLine([join(directory, CI.cron.files['swarm-drill-night.sh'] ?? '')]).replaceAll(
      '%',
      String.raw`\%`,
    ),
    ROOT: escapeForUnit(directory),
    UNIT_COMMAND: escapeForUnit(command).replaceAll('$', '$$$$'),
    UNIT_NODE: escapeForUnit(node),
    UNIT_PATHS: [directory, ...(isStartedByPath ? [PACKAGE] : []), `-${node}`]
      .map((path) => `"${escapeForUnit(path).replaceAll(':', String.raw`\:`)}"`)
      .join(' '),
  };
  const files = Object.entries(CI[kind].files).map(async ([template, path]) => {
    const text = await readFile(join(TEMPLATES, template), 'utf8');
    const reached = isStartedByPath ? text : asReachedHere(text);
    return [path, fill(repeatLines(reached, linesFor(kind, needs)), places)] as const;
  });
  return new Map(await Promise.all(files));
}

type Places = Readonly<Record<string, string>>;

const fill = (text: string, places: Places): string =>
  text.replaceAll(/@([A-Z_]{3,})@/g, (all, name: string) => places[name] ?? all);

/** A line of a template that ends with a comment such as `# @EACH_FILE@` is there once for each of these, or not at all. */
const repeatLines = (text: string, lines: Readonly<Record<string, readonly Places[]>>): string =>
  text.replaceAll(/^(.*) (?:#|\/\/) @([A-Z_]+)@\n/gm, (_all, line: string, name: string) =>
    (lines[name] ?? []).map((places) => `${fill(line, places)}\n`).join(''),
  );

function linesFor(kind: CiKind, needs?: JobNeeds): Readonly<Record<string, readonly Places[]>> {
  const once = (isNeeded: boolean, places: Places = {}): readonly Places[] => (isNeeded ? [places] : []);
  const packages = needs?.packages ?? [];
  const files = needs ? secretsOf(kind, needs) : [];
  return {
    // A clone installs its dependencies itself.
    PACKAGE: once(!isStartedByPath),
    PACKAGES: once(packages.length > 0, { PACKAGES: packages.join(' ') }),
    MYSQLD: once(needs?.mayRunMysqld === true),
    FILES: once(files.length > 0),
    EACH_FILE: files.map(({ name, path, isText }) => ({
      NAME: name,
      PATH: path,
      END: isText ? String.raw` '\n'` : '',
    })),
    EACH_VARIABLE: (needs?.variables ?? []).map((name) => ({ NAME: name })),
  };
}

/** systemd fills in names that follow a percent sign. */
const escapeForUnit = (text: string): string => text.replaceAll('%', '%%');

/** npx does not pass on the signal with which systemd stops a service, and needs a home directory. */
const commandOf = (kind: CiKind, directory: string): string =>
  isStartedByPath || CI[kind].inCheckout ? programFrom(directory) : 'node_modules/.bin/swarm-drill';

const RULES = `# What people state about the drills: docs/reference/evidence.md explains all fields.
frequency: # \`swarm-drill status\` and \`swarm-drill verify\` say when a drill has not recovered for longer
  - { tag: nightly, every: 26h }
  # - { tag: weekly, every: 8d }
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
export async function proposeRules(directory: string, kind: CiKind): Promise<ProposedRules> {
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
      ...(lacksSummary
        ? [`To see results on the job's summary page, add ${SUMMARY} to \`notify:\` in evidence.yml.`]
        : []),
    ];
    return { steps };
  }
  await writeAtomically(
    file,
    kind === 'github' ? RULES.replace('# notify:\n#  ', `notify:\n  - ${SUMMARY}\n  #`) : RULES,
  );
  return {
    written: name,
    steps: [`In evidence.yml, review how often drills must pass (\`frequency:\`), and ${ping}`],
  };
}

/**
 * Writes the files of a kind.
 * @returns their paths, relative to `directory`
 * @throws DrillError `usage` if one exists with other contents, unless `force`; nothing is written then
 */
export async function writeTemplates(
  kind: CiKind,
  directory: string,
  { force, needs }: { readonly force: boolean; readonly needs?: JobNeeds | undefined },
): Promise<string[]> {
  const files = await renderTemplates(kind, directory, needs);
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
