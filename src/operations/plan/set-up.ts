// The steps from a machine with Docker to one that can restore: the tools, the project, swarm-drill, and the backup.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, join, relative } from 'node:path';
import type { MachineNeeds } from '../../drill/conditions.ts';
import { NEEDED_NODE } from '../../support/node-version.mjs';
import { commandLine, pathInShell } from '../../support/program/shell.ts';
import { isClone, PACKAGE, PROJECT } from '../../support/project.ts';
import { readVersion } from '../../support/version.ts';
import { type Checkout, readCheckout } from './checkout.ts';
import type { Project } from './project.ts';
import { type Instruction, instruction } from './steps.ts';
import type { BackupStore } from './stores.ts';

/** @param machine what the drill of the stored backup needs */
export async function listSetUp(
  { failures, stored }: Project,
  stores: readonly BackupStore[],
  machine: MachineNeeds | undefined,
): Promise<Instruction[]> {
  const { files: lacking = [], packages = [], variables = [] } = machine ?? {};
  const { file, stacks } = stored?.read ?? failures[0].job.read;
  const needed = [
    file,
    ...stacks.flatMap(({ files }) => files),
    ...['package.json', 'package-lock.json'].map((name) => join(PROJECT, name)),
  ].filter((path) => !lacking.includes(path));
  return [
    instruction(
      `Install ${NEEDED_NODE} from nodejs.org, and these packages (Debian and Ubuntu). For private images, run \`docker login\`.`,
      `apt-get update && ${commandLine(['apt-get', 'install', '-y', 'git', ...packages])}`,
    ),
    getProject(await readCheckout(PROJECT, needed)),
    ...(lacking.length > 0 ? [instruction('Add the files that git lacks, which are listed above.')] : []),
    ...(variables.length > 0 ? [instruction(`Export these variables: ${variables.join(', ')}.`)] : []),
    await installProgram(),
    ...stores.flatMap(reachStore),
  ];
}

/** The directory keeps its name, since Compose may name the volumes after it. */
function getProject(checkout: Checkout | undefined): Instruction {
  if (checkout?.address === undefined)
    return instruction(
      `The project has no git remote to clone${checkout ? ` commit ${checkout.commit} from` : ''}. Get your copy of the directory ${basename(PROJECT)}, and go there.`,
    );
  const { top, address, commit, isPushed, hasChanges } = checkout;
  const [name, below] = [pathInShell(basename(top)), relative(top, PROJECT)];
  const notes = [
    'Clone the project to its permanent location.',
    ...(isPushed ? [] : ['This commit was not pushed when the plan was made.']),
    ...(hasChanges
      ? ['The project had uncommitted changes when the plan was made, which a clone lacks.']
      : []),
  ];
  const lines = [
    `${commandLine(['git', 'clone', '--', address])} ${name} && cd ${name}`,
    `git checkout --detach ${commit}`,
    ...(existsSync(join(top, '.gitmodules')) ? ['git submodule update --init --recursive'] : []),
    ...(below === '' ? [] : [`cd ${pathInShell(below)}`]),
  ];
  return instruction(notes.join(' '), lines.join(' &&\n'));
}

async function installProgram(): Promise<Instruction> {
  const note = `Install swarm-drill ${readVersion()}.`;
  const manifest = await readFile(join(PROJECT, 'package.json'), 'utf8').catch(() => '');
  if (manifest.includes('"swarm-drill"'))
    return instruction(
      note,
      `npm ${existsSync(join(PROJECT, 'package-lock.json')) ? 'ci' : 'install'} --allow-git=root`,
    );
  const install = 'npm install --prefix . --save-dev --allow-git=root';
  const own = isClone ? await readCheckout(PACKAGE) : undefined;
  return own?.top === PACKAGE && own.address !== undefined && own.isPushed
    ? instruction(note, `${install} ${commandLine([`${forNpm(own.address)}#${own.commit}`])}`)
    : instruction(
        `${note} The project's package.json does not say from where, so first set \`SWARM_DRILL_URL\` to its git URL.`,
        `${install} "\${SWARM_DRILL_URL:?}"`,
      );
}

/** An address of git is a URL, a path, or `host:path` for ssh. */
const forNpm = (address: string): string =>
  address.includes('://')
    ? address.replace(/^(?!git[+:])/, 'git+')
    : `git+${address.startsWith('/') ? 'file' : 'ssh'}://${address}`;

function reachStore({ source, title, path, usesSsh, drillFile }: BackupStore): Instruction[] {
  if (source.fetch !== undefined)
    return [instruction(`Install what the \`fetch\` command in ${drillFile} needs. The restore runs it.`)];
  if (usesSsh) return [instruction(`Give this account an ssh key and the host key for the ${title}.`)];
  if (path === undefined) return [];
  const from = /^[/~]/.test(path) ? '' : ", relative to the project's directory";
  return [
    instruction(
      `Mount or copy the backup so that it is at \`${path}\`${from}. If it is elsewhere, change that path in ${drillFile}.`,
    ),
  ];
}
