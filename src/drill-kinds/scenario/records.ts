// The markers with which a drill measures lost writes. They go through the user's `write` and `read`
// commands if there are any, else into the first SQL database, else into the first volume.
import type { Application } from '../../drill/plan.ts';
import type { ExecOptions } from '../../lab/engine/start-process.ts';
import { usage } from '../../support/errors.ts';
import { runsSql } from '../../databases/recognise.ts';
import { servicesOf, type Session } from '../../pipeline/deploy/session.ts';
import { findService } from '../../project/mounts/lookup.ts';
import { asSettings, typedCommand } from '../../support/program/typed-command.ts';
import { listDataMounts } from '../../pipeline/verify/baseline/stack/data-mounts.ts';
import { type OwnStorage, ownRecords } from './own-records.ts';

interface ServiceCommand {
  /** The service that it runs in. */
  readonly in: string;
  /** A string is run by the service's shell. The variable `ID` has the id of the record. */
  readonly command: string | readonly string[];
}

export interface RecordCommands {
  /** Writes a record with the id `$ID`, and succeeds when the application has acknowledged it. */
  readonly write: ServiceCommand;
  /** Prints the ids of all records, among anything else. */
  readonly read: ServiceCommand;
}

/** Unlike `app.run`, it records no step: a drill writes many records. @throws DrillError `command-failed`, `no-task` */
export function runIn(
  { swarm, stacks }: Session,
  { in: name, command }: ServiceCommand,
  options?: ExecOptions,
): Promise<string> {
  const { argv, env } = typedCommand(command);
  const { fullName } = findService(name, stacks, 'run');
  return swarm.execInTask(fullName, argv, { ...options, env: [...(options?.env ?? []), ...asSettings(env)] });
}

/** Returns the ids that are in the text. It matches whole ids, because one may be a prefix of another. */
export const idsIn = (text: string, ids: readonly string[]): string[] =>
  ids.filter((id) => new RegExp(`${id}(?!\\w)`).test(text));

export type RecordStorage = OwnStorage | { readonly kind: 'commands'; readonly commands: RecordCommands };

/**
 * @throws DrillError `usage` if the stacks have no database or volume for the records, or lack the service of
 * a command
 */
export function findRecordStorage(
  session: Pick<Session, 'stacks' | 'leftOut' | 'disposable'>,
  { write, read }: Partial<RecordCommands>,
): RecordStorage {
  if (write && read) {
    for (const [name, command] of Object.entries({ write, read }))
      findService(command.in, session.stacks, name);
    return { kind: 'commands', commands: { write, read } };
  }
  const services = servicesOf(session);
  if (write ?? read)
    throw usage(
      `the options \`write\` and \`read\` must be set together, but the drill sets only \`${write ? 'write' : 'read'}\``,
      'In the options of `stack()` or `composeProject()`, set `write` to a command that stores a marker with the id "$ID", and `read` to a command that prints the ids of all stored markers.',
    );
  const server = services.find(runsSql);
  if (server) return { kind: 'rows', service: server };
  for (const { place, source, ...mount } of listDataMounts(session)) {
    const { kind, role, service, path } = place;
    // Skip the volume of a key-value server: a backup made with the server's own tools would not include the
    // record files.
    if (kind !== 'volume' || role !== 'data' || service.database !== undefined) continue;
    const volume = session.stacks
      .flatMap(({ volumes }) => volumes)
      .find(({ fullName }) => fullName === source);
    if (volume && mount.disposable === undefined) return { kind: 'files', volume, service, path };
  }
  throw usage(
    `the drill has nowhere to write its markers: in the application ${session.stacks.map(({ name }) => name).join(', ')}, it found no Postgres, MariaDB or MySQL service, and no named volume that stores plain files`,
    'Add `write: { in: "<service>", command: "…" }` and `read: { in: "<service>", command: "…" }` to the options of `stack()` or `composeProject()`. The `write` command must store one marker with the id in $ID. The `read` command must print all stored ids, so that the drill can see which markers survived.',
  );
}

export function recordsOf(session: Session, storage: RecordStorage): Application {
  if (storage.kind !== 'commands') return ownRecords(session, storage);
  const { write, read } = storage.commands;
  return {
    async write(id) {
      await runIn(session, write, { env: [`ID=${id}`] });
    },
    present: async (ids) => idsIn(await runIn(session, read), ids),
  };
}
