// swarm-drill init --from, without a compose file: what it prints about the projects of a backup.
import { relative } from 'node:path';
import type { InitOptions } from '../../own-backup/init/init.ts';
import { type InitialisedProject, initMachine } from '../../own-backup/init/machine/init-machine.ts';
import { count } from '../../support/count.ts';
import { usage } from '../../support/errors.ts';
import { audienceOf } from '../../terminal/audience.ts';
import { checkWritten, printManifestAdvice } from './init-check.ts';
import { adviseOnDraft } from '../../own-backup/init/manifest-advice.ts';
import type { FoundManifests } from '../../own-backup/locate/find-manifests.ts';

interface Checked extends Omit<InitialisedProject, 'state'> {
  readonly state: InitialisedProject['state'] | 'not in order';
  readonly findings: readonly string[];
}

const HEADINGS: Readonly<Record<Checked['state'], string>> = {
  ready: 'Ready',
  'needs an answer': 'Only you know these',
  'not in order': 'Written, but the check has found something',
  'no data': 'The backup has none of their data',
  'keeps no data': 'No drill, as drills/without-drill.yml says',
  'has a drill': 'Left as they are (--force replaces them)',
  unreadable: 'No drill, because their files can’t be used',
};

/** @returns whether lines are left to fill in */
export async function initFromBackup(from: string, options: InitOptions): Promise<boolean> {
  if (options.name !== undefined || options.counts)
    throw usage(
      `${options.counts ? '--counts' : '--name'} is for one project`,
      'Name its compose file, too.',
    );
  const projects: Checked[] = [];
  let manifests: FoundManifests | undefined;
  for (const project of await initMachine(from, options)) {
    const findings =
      (project.file && (await checkWritten(project.file, (found) => (manifests ??= found.manifests)))) || [];
    const isReady = project.state === 'ready';
    projects.push({
      ...project,
      findings,
      state: isReady && findings.length > 0 ? 'not in order' : project.state,
    });
  }
  const lines = Object.entries(HEADINGS).flatMap(([state, heading]) => {
    const own = projects.filter((one) => one.state === state);
    return own.length === 0 ? [] : ['', `${heading}:`, ...own.flatMap(describe)];
  });
  const written = projects.filter(({ file }) => file !== undefined).length;
  console.log(`found ${count(projects.length, 'project')}, and wrote ${count(written, 'drill')}`);
  console.log(audienceOf(process.stdout).show(lines.join('\n')));
  // One manifest covers all projects of the machine.
  const first = projects.find(({ file }) => file !== undefined)?.file;
  const advice = manifests ? manifests.advice : first && (await adviseOnDraft(first));
  if (advice) printManifestAdvice(advice);
  return projects.some(({ todos }) => todos.length > 0);
}

const describe = ({ name, file = '', todos, notes, findings }: Checked): string[] => [
  `  ${name}`,
  ...todos.map(({ line, where, what }) => `    ${relative(process.cwd(), file)}:${line}  ${where}: ${what}`),
  ...notes.map((note) => `    note: ${note}`),
  ...findings.map((text) => text.replaceAll(/^/gm, '    ')),
];
