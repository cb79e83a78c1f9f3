// What a drill's own code can do with the running application: commands, HTTP and SQL.
import type { Volume } from '../../../lab/containers/volume.ts';
import { runsSql, sqlServerOf } from '../../../databases/recognise.ts';
import type { PgClient, PgOptions } from '../../../databases/sql-server.ts';
import { requireRun } from '../../../drill/current-run.ts';
import { patientLimit } from '../../../drill/rto.ts';
import type { ExecOptions } from '../../../lab/engine/start-process.ts';
import { usage } from '../../../support/errors.ts';
import type { Scope } from '../../../support/scope.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { awaitServers, inRecovery } from '../running.ts';
import { type Session, START_LIMIT, volumeOf } from '../session.ts';
import { findService } from '../../../project/mounts/lookup.ts';
import { databaseTarget, type DatabaseTarget } from '../../verify/baseline/stack/stack-database.ts';
import { runCommand } from './run-command.ts';
import { ServicePorts } from './service-ports.ts';

/** The application in the lab. The drill closes the ports and clients that it opens. */
export class RunningApp {
  readonly #sessionNow: () => Session;
  /** `watch` reuses the application, with a new scope for each attempt. */
  readonly #ports = new WeakMap<Scope, { readonly swarm: Swarm; readonly ports: ServicePorts }>();

  /** @internal @param session a function if a recovery may replace the swarm */
  constructor(session: Session | (() => Session)) {
    this.#sessionNow = typeof session === 'function' ? session : () => session;
  }

  get swarm(): Swarm {
    return this.#session.swarm;
  }

  get #session(): Session {
    return this.#sessionNow();
  }

  /**
   * Runs a command in a container of the service, as a step of the report. @returns its standard output
   * @param command a string is run by the service's shell
   * @throws DrillError `command-failed`, `no-task`
   */
  async run(
    service: string,
    command: string | readonly string[],
    options: ExecOptions = {},
  ): Promise<string> {
    return await runCommand(this.swarm, findService(service, this.#session.stacks, 'run'), command, options);
  }

  /**
   * Waits until the service listens, and forwards a local port to it until the drill ends. @returns e.g. `http://127.0.0.1:41234`
   * @param options.port the container port. Default: the first web port in the compose file, else the only one that is open
   * @throws DrillError `usage`; `wait-timeout` after 60 seconds, or when the RTO is over if a restored service is still starting
   */
  async url(service: string, { port }: { readonly port?: number } = {}): Promise<string> {
    return await this.#portsIn(requireRun('app.url').connections).url(this.service(service), port);
  }

  /**
   * Returns a new, connected `pg` client. The drill closes it.
   * @throws DrillError `usage` if the service is not a Postgres server; `wait-timeout`
   */
  async postgres(service: string, options: PgOptions = {}): Promise<PgClient> {
    const ports = this.#portsIn(requireRun('app.postgres').connections);
    const server = this.service(service);
    const connect = runsSql(server) ? sqlServerOf(server.database).connectPg : undefined;
    if (!connect)
      throw usage(
        `service ${service}: expected a Postgres server, got ${server.database ?? 'a service without a database'}`,
        'Pass the name of a Postgres service to `app.postgres`. To query another kind of database, run its client with `app.run(service, command)`.',
      );
    return await connect(await this.database(service), (port) => ports.dial(server, port), options);
  }

  /** Returns the service of that name. @throws DrillError `usage` */
  service(name: string): ServiceFacts {
    return findService(name, this.#session.stacks, 'service');
  }

  /** Waits for the database server of that name, and returns it for a method that dumps it. @throws DrillError `usage`, `wait-timeout` */
  async database(name: string): Promise<DatabaseTarget> {
    const service = this.service(name);
    if (runsSql(service))
      await awaitServers(this.swarm, [service], inRecovery(patientLimit(undefined, START_LIMIT)));
    return databaseTarget(this.swarm, service);
  }

  /** Returns the volume or bind mount of that name. @throws DrillError `usage` */
  volume(name: string): Volume {
    return volumeOf(this.#session, name);
  }

  #portsIn(scope: Scope): ServicePorts {
    const { swarm } = this;
    const known = this.#ports.get(scope);
    const ports = known?.swarm === swarm ? known.ports : new ServicePorts(swarm, scope);
    this.#ports.set(scope, { swarm, ports });
    return ports;
  }
}
