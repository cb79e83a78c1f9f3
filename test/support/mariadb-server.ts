// A MariaDB or MySQL server as a service of a one-node swarm, for tests of its methods.
import { inject } from 'vitest';
import type { Volume } from '../../src/lab/containers/volume.ts';
import { findServer, query, type MariadbService } from '../../src/databases/mariadb/server.ts';
import { Scope } from '../../src/support/scope.ts';
import { Site } from '../../src/lab/swarm/site.ts';
import { Swarm } from '../../src/lab/swarm/swarm.ts';

/** The health check fails until the set-up has ended: only then the server has a port. */
const stackOf = (image: string): string => `
version: '3.8'
services:
  db:
    image: ${image}
    environment: { MYSQL_ROOT_PASSWORD: only-here, MYSQL_DATABASE: shop, MYSQL_USER: web, MYSQL_PASSWORD: web-only }
    volumes: ['data:/var/lib/mysql']
    networks: [apart]
    healthcheck: { test: [CMD, mysqladmin, --protocol=tcp, --host=127.0.0.1, --user=web, --password=web-only, ping], interval: 1s, retries: 300 }
    deploy: { endpoint_mode: dnsrr, restart_policy: { delay: 0s } }
networks: { apart: { driver: overlay } }
volumes: { data: {} }
`;

/** Passwords that the server knows, and that no message or metadata may contain. */
export const PASSWORDS = /only-here|web-only/;

export class MariadbServerLab implements AsyncDisposable {
  readonly swarm: Swarm;
  readonly #scope: Scope;

  private constructor(swarm: Swarm, scope: Scope) {
    this.swarm = swarm;
    this.#scope = scope;
  }

  static async start(kind: 'mariadb' | 'mysql'): Promise<MariadbServerLab> {
    const scope = new Scope();
    const site = await Site.open({ lab: inject('lab'), run: `db-${process.pid}`, drill: kind, scope });
    const swarm = await Swarm.start(site, { managers: 1, workers: 0 });
    await swarm.deploy('shop', stackOf(swarm.imageOf(kind)));
    await swarm.converged();
    return new MariadbServerLab(swarm, scope);
  }

  service(database?: string): MariadbService {
    return { swarm: this.swarm, service: 'shop_db', ...(database !== undefined && { database }) };
  }

  get volume(): Volume {
    return { swarm: this.swarm, node: this.swarm.node('manager-1'), name: 'shop_data' };
  }

  async sql(statements: string): Promise<string> {
    return (await query(await findServer(this.service()), statements)).join('\n');
  }

  async kill(): Promise<void> {
    const { node, id } = await this.swarm.taskContainer('shop_db');
    await node.engine.containers.kill(id);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#scope[Symbol.asyncDispose]();
  }
}
