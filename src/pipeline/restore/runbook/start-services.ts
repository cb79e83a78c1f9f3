// Starts the services before a runbook that expects them to run, or after one that leaves them stopped: on the manager, from the files that people bring there.
import { basename, dirname } from 'node:path';
import { patientLimit } from '../../../drill/rto.ts';
import { reworded, usage } from '../../../support/errors.ts';
import { commandLine } from '../../../support/program/shell.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { runsSql } from '../../../databases/recognise.ts';
import { copyFiles } from '../../deploy/host-files.ts';
import { awaitServers, inRecovery } from '../../deploy/running.ts';
import { servicesOf, type Session } from '../../deploy/session.ts';
import { findTrouble, stoppedError } from './judge.ts';
import { findPlaced } from '../../scripts/placed.ts';
import type { PlannedRunbook, RunbookFields } from './plan.ts';
import { readRunbook } from './read-runbook.ts';
import type { Ended } from './run.ts';
import { seeStarted } from './started.ts';

type StartField = 'starts-empty' | 'starts-after';

/** Returns the command that people start the services with; undefined if the runbook does that. @throws DrillError `usage` */
export async function commandToStart(
  fields: RunbookFields,
  {
    base,
    stacks,
    env,
  }: { readonly base: string; readonly stacks: readonly StackFacts[]; readonly env: Session['env'] },
  field: StartField = 'starts-empty',
): Promise<string | undefined> {
  const given = fields[field];
  if (given !== true) return given || undefined;
  const lines = new Set<string>();
  for (const { name, files, project } of stacks) {
    const placed = (await Promise.all(files.map((file) => findPlaced(file, fields, base)))).filter(
      (one) => one !== undefined,
    );
    const [first] = placed;
    if (first === undefined || placed.length < files.length) break;
    // The files that the runbook itself names have no name of a stack. Compose finds those that belong to them.
    const findsFiles = project
      ? name === '' && project.foundFiles.length > 0
      : /compose(?:\.override)?\.ya?ml$/.test(first);
    const words =
      name === '' || project
        ? [
            'docker',
            'compose',
            // The drill may name the project, as people do with `-p`.
            ...(project && name !== '' && name !== basename(dirname(files[0] ?? ''))
              ? ['--project-name', name]
              : []),
            ...(findsFiles ? [] : placed.flatMap((file) => ['--file', file])),
            'up',
            '--detach',
          ]
        : [
            'docker',
            'stack',
            'deploy',
            '--detach=false',
            ...placed.flatMap((file) => ['--compose-file', file]),
            name,
          ];
    lines.add(`cd ${commandLine([dirname(first)])}\n${commandLine(words)}`);
  }
  const variables = Object.entries(env).map(([name, value]) => `export ${commandLine([`${name}=${value}`])}`);
  if (lines.size > 0) return [...variables, ...lines].join('\n');
  throw usage(
    `the drill must start the services ${field === 'starts-empty' ? 'before' : 'after'} the runbook, but their compose files are not copied into the lab`,
    `In the drill, add the directory with the compose files to \`runbook.place\`. For example, \`place: { /opt/shop: ../deploy }\` copies your local ../deploy to /opt/shop in the lab. Or give your own shell command for starting the services, in the field \`runbook.${field}\`.`,
  );
}

/** Returns when database servers take connections, as they do on a machine that was set up before. @throws DrillError `runbook-stopped` */
export async function startServices(
  session: Session,
  runbook: PlannedRunbook,
  { field: name, command }: { readonly field: StartField; readonly command: string },
  follow: (script: PlannedRunbook) => Promise<Ended>,
): Promise<void> {
  const path = `/root/.${name}.sh`;
  const fields = { ...runbook.fields, answers: [], arguments: [], 'may-fail': [] };
  const own = {
    ...runbook,
    ...readRunbook(name, `set -e; ${command}`),
    name,
    path,
    folder: undefined,
    fields,
    argv: ['bash', path],
  };
  const { swarm } = session;
  await copyFiles(swarm.nodes[0] as Node, [], { [path]: own.script });
  const trouble = findTrouble(own, await follow(own), { hasFile: false });
  if (trouble.length > 0) {
    const error = stoppedError(trouble);
    throw reworded(
      error,
      `the services did not start ${name === 'starts-empty' ? 'before' : 'after'} the runbook: ${error.message}`,
    );
  }
  // After the runbook, the expectations wait for the servers, and judge them.
  if (name === 'starts-after') return;
  const started = await seeStarted(session, { brought: [], position: { file: runbook.file, line: 1 } });
  await awaitServers(swarm, servicesOf(started.session).filter(runsSql), inRecovery(patientLimit()));
}
