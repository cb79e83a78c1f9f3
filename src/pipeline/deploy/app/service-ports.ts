// Connects this process to the ports of services in the lab, until the drill ends.
import type { Duplex } from 'node:stream';
import { listen, LOCAL, SERVES_EVERYONE } from '../../../lab/forward/listen.ts';
import { type LabPort, Relays } from '../../../lab/forward/relays.ts';
import { imageReference } from '../../../lab/image/images.ts';
import { usage } from '../../../support/errors.ts';
import { waitUntil } from '../../../support/poll.ts';
import type { Scope } from '../../../support/scope.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { listListeners } from '../listening.ts';
import { findCrash } from '../running.ts';
import { portsOf, speaksOtherProtocol, webSchemeOf } from '../../verify/expect/proposal.ts';

export class ServicePorts {
  readonly #swarm: Swarm;
  readonly #scope: Scope;
  readonly #relays: Relays;
  readonly #urls = new Map<string, string>();

  /** @param scope closes all ports and connections */
  constructor(swarm: Swarm, scope: Scope) {
    this.#swarm = swarm;
    this.#scope = scope;
    this.#relays = new Relays(imageReference(swarm.lab, 'tools'), async (service) => {
      const { node, id } = await swarm.taskContainer(service);
      return { node: node.engine, id };
    });
    scope.defer('close the connections to the lab', () => this.#relays[Symbol.asyncDispose]());
  }

  async dial(service: ServiceFacts, port: number): Promise<Duplex> {
    return this.#relays.dial(await this.#awaitListening(service, port));
  }

  /** Returns the same URL for the same port, so that a browser keeps its session. */
  async url(
    service: ServiceFacts,
    wanted = portsOf(service).find((one) => !speaksOtherProtocol(one)),
  ): Promise<string> {
    const port = await this.#awaitListening(service, wanted);
    const key = JSON.stringify(port);
    const url = this.#urls.get(key) ?? (await this.#forward(port));
    this.#urls.set(key, url);
    return url;
  }

  async #forward(port: LabPort): Promise<string> {
    // A client would see a relay that fails to start only as a closed connection.
    await this.#relays.reach(port);
    const listener = await listen(0, () => this.#relays.dial(port));
    if (listener.servesEveryone && this.#urls.size === 0) console.log(SERVES_EVERYONE);
    this.#scope.defer(`close the local port of ${port.service}`, async () => listener[Symbol.dispose]());
    return `${webSchemeOf(port.target)}://${LOCAL}:${listener.port}`;
  }

  /** @param wanted default: the only port that other containers can connect to */
  async #awaitListening(service: ServiceFacts, wanted: number | undefined): Promise<LabPort> {
    const { name, fullName } = service;
    const hint = `In the drill's code, pass the container port to connect to: \`app.url('${name}', { port: <number> })\`.`;
    if (wanted !== undefined && !(Number.isInteger(wanted) && wanted > 0 && wanted < 65_536))
      throw usage(`${name}: expected a port from 1 to 65535, got ${wanted}`, hint);
    const isStillStarting = async (thrown: unknown): Promise<boolean> =>
      thrown === undefined && (await findCrash(this.#swarm, [service])) === undefined;
    const [first, ...others] = await waitUntil(
      name,
      async () => {
        const { node, id } = await this.#swarm.taskContainer(fullName);
        const all = await listListeners({ node, inspection: await node.engine.containers.inspect(id) });
        const [one, ...more] = all.filter(({ port, isLocal }) =>
          wanted === undefined ? !isLocal : port === wanted,
        );
        return one
          ? { done: [one, ...more] as const }
          : { notYet: `nothing listens on ${wanted === undefined ? 'any port' : `port ${wanted}`}` };
      },
      // A port that is not in the compose file may be a mistake in the drill.
      wanted !== undefined && portsOf(service).includes(wanted)
        ? { refused: true, isStillStarting }
        : { hint },
    );
    const ports = new Set([first, ...others].map(({ port }) => port));
    if (ports.size > 1)
      throw usage(
        `${name} listens on several ports (${[...ports].join(', ')}), and no \`port\` is given`,
        hint,
      );
    return { service: fullName, target: first.port, address: first.address };
  }
}
